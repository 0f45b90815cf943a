/* stdbit.h: a placeholder, because glibc lacks this header before version 2.39.
 * It lets includes.sh refuse the header with the same message everywhere. */
