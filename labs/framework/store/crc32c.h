/* crc32c.h: CRC-32C, as defined in RFC 3720. x86-64 and 64-bit Arm processors
 * have an instruction for it, which makes it cheap enough for every read. */
#ifndef STORE_CRC32C_H
#define STORE_CRC32C_H

#include "dynamo/slice.h"

#include <stdint.h>
#include <string.h>

#ifdef __AARCH64EL__
#include <sys/auxv.h>
#endif

/* The same function as crc32c, for processors without the instruction. */
static inline uint32_t crc32c_portable(uint32_t crc, struct slice bytes)
{
    const uint32_t polynomial = 0x82f63b78;

    crc = ~crc;
    for (size_t i = 0; i < bytes.size; i++) {
        crc ^= bytes.data[i];
        for (int bit = 0; bit < 8; bit++)
            crc = (crc >> 1) ^ (crc & 1 ? polynomial : 0);
    }
    return ~crc;
}

/* Inline assembly needs no compiler option, so the program still runs on a
 * processor that lacks the instruction. */
#if defined(__x86_64__)
#define CRC32C_IS_SUPPORTED __builtin_cpu_supports("sse4.2")
#define CRC32C_WORD "crc32q %q1, %q0"
#define CRC32C_BYTE "crc32b %b1, %k0"
#elif defined(__AARCH64EL__)
#define CRC32C_IS_SUPPORTED (getauxval(AT_HWCAP) & HWCAP_CRC32)
#define CRC32C_WORD ".arch_extension crc\n\tcrc32cx %w0, %w0, %x1"
#define CRC32C_BYTE ".arch_extension crc\n\tcrc32cb %w0, %w0, %w1"
#endif

/* Extends `crc`, which is the checksum of the preceding bytes or 0. */
static inline uint32_t crc32c(uint32_t crc, struct slice bytes)
{
#ifdef CRC32C_IS_SUPPORTED
    if (CRC32C_IS_SUPPORTED) {
        uint64_t state = ~crc, word;
        size_t at = 0;

        for (; at + sizeof word <= bytes.size; at += sizeof word) {
            memcpy(&word, bytes.data + at, sizeof word);
            __asm__ volatile(CRC32C_WORD : "+r"(state) : "r"(word));
        }
        for (; at < bytes.size; at++)
            __asm__ volatile(CRC32C_BYTE : "+r"(state) : "r"(bytes.data[at]));
        return ~(uint32_t)state;
    }
#endif
    return crc32c_portable(crc, bytes);
}

#endif
