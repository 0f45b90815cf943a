#define _GNU_SOURCE
#include "runtime/address.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <uv.h>

enum { MAPPED_IPV4_AT = 12 }; /* offset within an IPv4-mapped IPv6 address */

bool address_parse(union address *address, const char *host, uint16_t port)
{
    return uv_ip4_addr(host, port, &address->v4) == 0 ||
           uv_ip6_addr(host, port, &address->v6) == 0;
}

uint16_t address_port(const union address *address)
{
    return ntohs(address->any.sa_family == AF_INET6 ? address->v6.sin6_port
                                                    : address->v4.sin_port);
}

uint16_t address_of_remote(int socket, char host[INET6_ADDRSTRLEN])
{
    union address address = {.v6 = {0}};
    const struct in6_addr *const v6 = &address.v6.sin6_addr;
    socklen_t size = sizeof address;

    if (getpeername(socket, &address.any, &size) != 0)
        snprintf(host, INET6_ADDRSTRLEN, "an unknown address");
    else if (address.any.sa_family == AF_INET)
        inet_ntop(AF_INET, &address.v4.sin_addr, host, INET6_ADDRSTRLEN);
    else if (IN6_IS_ADDR_V4MAPPED(v6))
        inet_ntop(AF_INET, v6->s6_addr + MAPPED_IPV4_AT, host,
                  INET6_ADDRSTRLEN);
    else
        inet_ntop(AF_INET6, v6, host, INET6_ADDRSTRLEN);
    return address_port(&address);
}
