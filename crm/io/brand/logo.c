#include "crm/io/brand/logo.h"

#include <expat.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "common/io/sandbox/confinement.h"
#include "common/io/xalloc.h"

/* ---- SVG ---- */

struct svg {
	XML_Parser parser;
	bool has_root;
	const char *error;
};

static void stop(struct svg *s, const char *error)
{
	if (s->error == NULL)
		s->error = error;
	XML_StopParser(s->parser, XML_FALSE);
}

static bool has_prefix(const char *text, const char *prefix)
{
	return strncasecmp(text, prefix, strlen(prefix)) == 0;
}

/* Expat writes a name as its namespace, a blank, and its local part. */
static const char *local_part(const char *name)
{
	return strrchr(name, ' ') != NULL ? strrchr(name, ' ') + 1 : name;
}

static bool is_active_element(const char *name)
{
	return strcasecmp(local_part(name), "script") == 0 ||
	       strcasecmp(local_part(name), "foreignObject") == 0 ||
	       has_prefix(name, "http://www.w3.org/1999/xhtml ");
}

static bool is_active_attribute(const char *name, const char *value)
{
	if (strcmp(local_part(name), "href") == 0)
		return value[0] != '#' && !has_prefix(value, "data:image/png") &&
		       !has_prefix(value, "data:image/jpeg");
	if (strcmp(name, "attributeName") == 0) /* an animation can set another attribute */
		return strstr(value, "href") != NULL || has_prefix(value, "on");
	return has_prefix(name, "on");
}

static void on_element(void *ctx, const char *name, const char **attributes)
{
	bool is_active = is_active_element(name);
	struct svg *s = ctx;

	for (const char **a = attributes; *a != NULL; a += 2)
		is_active |= is_active_attribute(a[0], a[1]);
	if (!s->has_root && strcmp(name, "http://www.w3.org/2000/svg svg") != 0)
		stop(s, "logo_not_image");
	else if (is_active)
		stop(s, "logo_has_script");
	s->has_root = true;
}

/* An XSLT style sheet can write a script. */
static void on_instruction(void *ctx, const char *target, const char *data)
{
	(void)data;
	if (strcmp(target, "xml-stylesheet") == 0)
		stop(ctx, "logo_has_script");
}

/* Entities can expand to megabytes. */
static void on_doctype(void *ctx, const char *name, const char *system, const char *id,
		       int has_subset)
{
	(void)name, (void)system, (void)id;
	if (has_subset)
		stop(ctx, "logo_has_script");
}

static const char *check_svg(const uint8_t *bytes, size_t len)
{
	struct svg s = { .parser = xcheck(XML_ParserCreateNS(NULL, ' ')) };

	XML_SetUserData(s.parser, &s);
	XML_SetStartElementHandler(s.parser, on_element);
	XML_SetProcessingInstructionHandler(s.parser, on_instruction);
	XML_SetStartDoctypeDeclHandler(s.parser, on_doctype);
	if (XML_Parse(s.parser, (const char *)bytes, (int)len, XML_TRUE) != XML_STATUS_OK &&
	    s.error == NULL)
		s.error = "logo_not_image";
	XML_ParserFree(s.parser);
	return s.error;
}

/* ---- all formats ---- */

/* A file that was cut off lacks its end mark, or has another length than its header says. */
static const char *raster_type(const uint8_t *b, size_t len)
{
	if (len < 24)
		return NULL;
	if (memcmp(b, "\x89PNG\r\n\x1a\n\0\0\0\rIHDR", 16) == 0 &&
	    memmem(b, len, "IEND", 4) != NULL)
		return "image/png";
	if (memcmp(b, "\xff\xd8\xff", 3) == 0 && memmem(b, len, "\xff\xd9", 2) != NULL)
		return "image/jpeg";
	if (memcmp(b, "RIFF", 4) == 0 && memcmp(b + 6, "\0\0WEBPVP8", 9) == 0 &&
	    b[4] + 256u * b[5] + 8 == len)
		return "image/webp";
	return NULL;
}

void logo_main(void)
{
	static const struct confinement how = { .time_max_s = 20, .file_max_bytes = 64 << 20 };
	size_t len;
	const uint8_t *bytes = (const uint8_t *)confinement_begin(&how, &len);
	const char *result;

	confinement_load_filter();
	result = raster_type(bytes, len);
	if (result == NULL)
		result = check_svg(bytes, len);
	fputs(result != NULL ? result : "image/svg+xml", stdout);
	confinement_exit();
}

const char *logo_error(const char *output)
{
	static const char *const types[] = { "image/png", "image/jpeg", "image/webp",
					     "image/svg+xml" };

	for (size_t i = 0; i < sizeof(types) / sizeof(types[0]); i++) {
		if (strcmp(output, types[i]) == 0)
			return NULL;
	}
	return strcmp(output, "logo_has_script") == 0 ? "logo_has_script" : "logo_not_image";
}
