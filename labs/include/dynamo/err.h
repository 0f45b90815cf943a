/* err.h: the error codes and error conventions shared by all headers.
 *
 * A function that can fail returns an int: DYN_OK (0) or a negative error code,
 * such as DYN_ENOMEM. Unless its comment says otherwise, a function that fails
 * changes no state and returns no pointer to new memory. Its other outputs are
 * unspecified. If several errors apply, it may return any of them. */
#ifndef DYNAMO_ERR_H
#define DYNAMO_ERR_H

#define DYN_ERRORS(X)                                                          \
    X(DYN_EINVAL, -1, "an argument is outside its documented range")           \
    X(DYN_ENOMEM, -2, "out of memory")                                         \
    X(DYN_EEXIST, -3, "the item already exists")                               \
    X(DYN_ENOENT, -4, "the item was not found")                                \
    X(DYN_ERANGE, -5, "a size limit was exceeded or there are too few nodes")  \
    X(DYN_ECORRUPT, -6, "the encoded data is corrupt or inconsistent")         \
    X(DYN_ETODO, -7, "the function is not implemented yet")                    \
    X(DYN_EUNAVAILABLE, -8, "too few nodes answered in time")                  \
    X(DYN_EUNKNOWN, -9, "the message or request type is unknown")              \
    X(DYN_EIO, -10, "the store could not be read or written")

enum dyn_error {
    DYN_OK = 0,
#define DYN_ERROR_ENTRY(name, code, text) name = code,
    DYN_ERRORS(DYN_ERROR_ENTRY)
#undef DYN_ERROR_ENTRY
};

/* Return an error code's name, such as "DYN_EINVAL", and its description,
 * respectively. Both results are constant strings. For an unknown code, the
 * name is "DYN_E?" and the description is "an unknown error". */
const char *dyn_error_name(int code);
const char *dyn_error_text(int code);

/* ---- Robustness (full track only) ----
 *
 * A function rejects an invalid argument with either DYN_EINVAL or DYN_ERANGE,
 * or with 0 if it returns a count or a fraction. An array may be NULL if its
 * count or capacity is 0.
 *
 * If an allocation fails, a function either succeeds anyway or returns
 * DYN_ENOMEM and leaks nothing. A decoder never allocates more memory than an
 * input of that size could require. */

#endif
