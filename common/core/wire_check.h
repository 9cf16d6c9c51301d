/* Checks protobuf bytes more strictly than protobuf-c does, before they are unpacked. */
#ifndef TRIB_CORE_WIRE_CHECK_H
#define TRIB_CORE_WIRE_CHECK_H

#include <protobuf-c/protobuf-c.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

/* Check that data[0..len) is a sound message of this type, else ERR_INVALID. No singular field may
 * appear twice, and at most one member of the oneof. Known fields must have their wire type
 * (repeated numbers may also be packed) and fit their type; enum values must be known, and strings
 * have no NUL. The same holds for messages inside. Unknown fields are skipped. Missing required
 * fields are found by protobuf-c, not here. The type must not be recursive, and may have at most 128
 * fields and one oneof. */
int MUST_CHECK wire_check(const ProtobufCMessageDescriptor *type, const void *data, size_t len);

/* Find the varint field `number` in a message of unknown type (of a later version). ERR_INVALID: it
 * is absent or appears twice, or the message's own fields are not sound. */
int MUST_CHECK wire_find_uint32(const void *data, size_t len, uint32_t number, uint32_t *ret_value);

#endif
