// direct_new.cc: replaces operator new and delete in programs with direct
// nodes, to bypass AddressSanitizer.
//
// The simulator allocates more often than student code does, and the
// sanitizer's checks take most of the time of an allocation. Handlers that read
// beyond their arguments are still caught on isolated nodes (exact_copies.h).
#include <cstdlib>
#include <new>

extern "C" {
// The C library's allocator, which the sanitizer does not intercept.
void *__libc_malloc(size_t size);
void __libc_free(void *address);
}

// Every overload must be replaced, because the sanitizer defines all of them
// and cannot free memory from another allocator. The aligned overloads are the
// exception, since they have their own operator delete.
void *operator new(size_t size, const std::nothrow_t &) noexcept
{
    return __libc_malloc(size);
}

void *operator new[](size_t size, const std::nothrow_t &) noexcept
{
    return __libc_malloc(size);
}

void *operator new(size_t size)
{
    void *const address = __libc_malloc(size);

    if (address == nullptr)
        throw std::bad_alloc();
    return address;
}

void *operator new[](size_t size)
{
    return operator new(size);
}

void operator delete(void *address) noexcept
{
    __libc_free(address);
}

void operator delete[](void *address) noexcept
{
    __libc_free(address);
}

void operator delete(void *address, size_t) noexcept
{
    __libc_free(address);
}

void operator delete[](void *address, size_t) noexcept
{
    __libc_free(address);
}

void operator delete(void *address, const std::nothrow_t &) noexcept
{
    __libc_free(address);
}

void operator delete[](void *address, const std::nothrow_t &) noexcept
{
    __libc_free(address);
}
