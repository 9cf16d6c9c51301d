#include "common/core/run.h"

#include <string.h>

struct run run_read(const Trib__V1__Run *m)
{
	struct run r = { 0 };

	if (m == NULL)
		return r;
	r.counter = m->counter;
	r.id = m->id;
	r.last_id = m->last_id;
	r.process = m->process;
	r.machine = m->machine;
	memcpy(r.name, m->name, strnlen(m->name, RUN_NAME_MAX));
	if (m->clone != NULL)
		memcpy(r.clone, m->clone, strnlen(m->clone, RUN_NAME_MAX));
	return r;
}

Trib__V1__Run run_message(const struct run *r)
{
	Trib__V1__Run m = TRIB__V1__RUN__INIT;

	m.counter = r->counter;
	m.id = r->id;
	m.last_id = r->last_id;
	m.process = r->process;
	m.machine = r->machine;
	m.name = (char *)(uintptr_t)r->name;
	m.clone = r->clone[0] != '\0' ? (char *)(uintptr_t)r->clone : NULL;
	return m;
}

void run_draw(struct run *r, uint64_t id)
{
	r->counter++;
	r->last_id = r->id;
	r->id = id;
}

bool run_is_old(const struct run *r, const struct run *known)
{
	if (r->counter == 0 || known->counter == 0)
		return false;
	if (r->counter == known->counter)
		return r->id != known->id;
	if (r->counter == known->counter + 1)
		return r->last_id != known->id;
	return r->counter < known->counter; /* if it is far ahead, another relay has welcomed it */
}

bool run_is_name(const char *text)
{
	size_t n = 0;

	for (char c; (c = text[n]) != '\0'; n++) {
		if ((c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') &&
		    c != '-' && c != '_')
			return false;
	}
	return n > 0 && n <= RUN_NAME_MAX;
}
