/* address.h: IPv4 and IPv6 socket addresses. */
#ifndef RUNTIME_ADDRESS_H
#define RUNTIME_ADDRESS_H

#include <netinet/in.h>
#include <stdint.h>
#include <sys/socket.h>

#define ADDRESS_LOOPBACK "127.0.0.1"
#define ADDRESS_ANY "::" /* all IPv4 and IPv6 addresses of this machine */

union address {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
};

/* Returns false if `host` is not a numeric address. */
bool address_parse(union address *address, const char *host, uint16_t port);

uint16_t address_port(const union address *address);

/* Formats the IP address of a socket's remote end, and returns its port. */
uint16_t address_of_remote(int socket, char host[INET6_ADDRSTRLEN]);

#endif
