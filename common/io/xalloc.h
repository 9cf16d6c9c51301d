/* Allocation that cannot fail: if memory runs out, the program aborts.
 *
 * A daemon acknowledges nothing before it is durable, so a restart loses nothing. Code that went on
 * without its memory would be code that no test runs. Release the results with free(). */
#ifndef TRIB_IO_XALLOC_H
#define TRIB_IO_XALLOC_H

#include <stdlib.h>
#include <string.h>

/* Return p, or abort if it is NULL. This is for what a library has allocated. */
static inline void *xcheck(void *p)
{
	if (p == NULL)
		abort();
	return p;
}

static inline void *xmalloc(size_t bytes)
{
	return xcheck(malloc(bytes));
}

static inline void *xcalloc(size_t n, size_t item_bytes)
{
	return xcheck(calloc(n, item_bytes));
}

/* The new size must not be 0, here and in xreallocarray(). */
static inline void *xrealloc(void *p, size_t bytes)
{
	return xcheck(realloc(p, bytes));
}

static inline void *xreallocarray(void *p, size_t n, size_t item_bytes)
{
	return xcheck(reallocarray(p, n, item_bytes));
}

static inline char *xstrdup(const char *s)
{
	return xcheck(strdup(s));
}

/* The copy of NULL is NULL. */
static inline char *xstrdup_or_null(const char *s)
{
	return s != NULL ? xstrdup(s) : NULL;
}

#endif
