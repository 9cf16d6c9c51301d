/* Runs discovery: finds the store's relay after the store was moved or the relay was replaced.
 *
 * discovery.h decides when to ask. The store asks at an enrolment endpoint of HQ or of a relay. HQ
 * answers with a signed relay assignment, which the store saves in a file.
 *
 *   ask ──> an endpoint ──> HQ ──signed `RelayAssignment`──> ASSIGNMENT_FILE
 *             └── no answer: the next endpoint                 └──> the uplink connects there
 *
 * The configuration key `relay` gives another address for one particular relay. So the store
 * ignores that setting once it is assigned a relay with another key at another address. The setting
 * applies again as soon as somebody changes it. The file has one line with the ignored setting, and
 * then the signed assignment. */
#ifndef TRIB_STORE_RELAY_ASSIGNMENT_H
#define TRIB_STORE_RELAY_ASSIGNMENT_H

#include "common/io/link/envelope.h"
#include "common/io/link/link.h"
#include "store-agent/core/discovery.h"

#define ASSIGNMENT_FILE "relay-assignment"

struct store;

struct address {
	char endpoint[LINK_ENDPOINT_BYTES];
	uint8_t key[LINK_KEY_BYTES];
};

/* What HQ said last. Unused bytes are 0, so that two can be compared whole. */
struct whereabouts {
	struct address relay;
	size_t n_endpoints;
	struct address endpoints[2 * ENDPOINTS_MAX]; /* with space for those of the settings */
	char set_aside[LINK_ENDPOINT_BYTES];
};

struct assignment {
	struct whereabouts known;
	bool is_unwritten; /* the file does not have that yet */
	char configured[LINK_ENDPOINT_BYTES]; /* the setting `relay`, or "" */
	struct discovery discovery;
	ev_timer timer;
	struct link_client *client; /* to the endpoint being asked; NULL: none */
	uint64_t until_ms; /* when that question is given up */
	bool is_answered;
	size_t endpoint; /* whose turn it is */
	uint8_t nonce[ASSIGNMENT_NONCE_BYTES];
};

/* Read the saved relay assignment, and start the timer of discovery. Returns the address to connect
 * to. */
struct address assignment_open(struct store *s, const char *configured);
void assignment_close(struct store *s);

#endif
