/* hash.c: MD5, implemented with OpenSSL.
 *
 * The one-shot MD5() is deprecated in favour of EVP, but we use it
 * deliberately. EVP loads configuration files and providers on first use, which
 * fails in a process that is not allowed to open files. */
#define OPENSSL_SUPPRESS_DEPRECATED
#include "dynamo/hash.h"

#include <openssl/md5.h>

struct digest md5(struct slice bytes)
{
    static const uint8_t none[1] = {0};
    struct digest digest;

    MD5(bytes.size > 0 ? bytes.data : none, bytes.size, digest.byte);
    return digest;
}
