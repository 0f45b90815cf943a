/* wal_fuzz.h: the input format of wal_fuzz.c.
 *
 * An input starts with the number of records (1 byte). Each record has the
 * number of its writes (1), and each write has the key's size (1), the key, the
 * value's size (1) and the value. A size of 7 modulo 8 makes the write a
 * delete.
 *
 * The rest of the input damages the log, in steps of four bytes: the kind of
 * damage (1), an offset in the log (2) and an operand (1). */
#ifndef WAL_FUZZ_H
#define WAL_FUZZ_H

enum damage {
    DAMAGE_FLIP, /* flips the operand's bits in one byte */
    DAMAGE_TRUNCATE,
    DAMAGE_ZERO_SECTOR,
    DAMAGE_COPY_SECTOR, /* the operand is the number of the source sector */
    DAMAGE_KINDS,
};

#endif
