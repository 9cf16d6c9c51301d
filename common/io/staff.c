#include "common/io/staff.h"

#include <sodium.h>
#include <string.h>

#include "common/io/encode.h"

unsigned staff_right_parse(const char *name)
{
	for (unsigned i = 0; name != NULL && i < STAFF_N_RIGHTS; i++) {
		if (strcmp(name, staff_right_name(i)) == 0)
			return 1u << i;
	}
	return 0;
}

unsigned staff_rights_of_json(const json_t *names)
{
	unsigned rights = 0;

	for (size_t i = 0; i < json_array_size(names); i++)
		rights |= staff_right_parse(json_string_value(json_array_get(names, i)));
	return rights;
}

json_t *staff_rights_json(unsigned rights)
{
	json_t *names = json_array();

	for (unsigned i = 0; i < STAFF_N_RIGHTS; i++) {
		if (rights & 1u << i)
			(void)json_array_append_new(names, json_string(staff_right_name(i)));
	}
	return names;
}

void staff_code_create(char ret[STAFF_CODE_CHARACTERS + 1])
{
	uint8_t random[8];
	char text[BASE32_TEXT_BYTES(sizeof(random))];

	randombytes_buf(random, sizeof(random));
	base32_encode(random, sizeof(random), text);
	memcpy(ret, text, STAFF_CODE_CHARACTERS);
	ret[STAFF_CODE_CHARACTERS] = '\0';
}

void staff_code_hash(const uint8_t key[ACCOUNT_KEY_BYTES], const char *store, const char *staff,
		     const char *code, uint8_t ret[STAFF_CODE_HASH_BYTES])
{
	const char *const parts[] = { "trib.staff-code.v1", store, staff, code };
	crypto_generichash_state state;

	crypto_generichash_init(&state, key, ACCOUNT_KEY_BYTES, STAFF_CODE_HASH_BYTES);
	for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++)
		crypto_generichash_update(&state, (const uint8_t *)parts[i], strlen(parts[i]) + 1);
	crypto_generichash_final(&state, ret, STAFF_CODE_HASH_BYTES);
}
