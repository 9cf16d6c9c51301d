#include "crm/io/brand/brand.h"

#include <math.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "crm/io/brand/logo.h"
#include "crm/io/saved_settings.h"

#define BLACK 0
#define WHITE 255
#define CONTRAST_MIN 4.5 /* WCAG 2, success criterion 1.4.3 */

const char *brand_value(const char *name)
{
	const char *value =
		json_string_value(json_object_get(saved_settings_values(BRAND_RECORD), name));

	return value != NULL ? value : "";
}

struct brand_text brand_version(void)
{
	const json_t *record = json_object_get(saved_settings_all(), BRAND_RECORD);
	struct brand_text t;

	snprintf(t.text, sizeof(t.text), "%lld",
		 json_integer_value(json_object_get(record, "version")));
	return t;
}

/* ---- the colour ---- */

const char *brand_color(void)
{
	return brand_value("color")[0] != '\0' ? brand_value("color") : "#1f6b4f";
}

/* The colour with so many per cent of BLACK or WHITE, as 0xrrggbb. */
static unsigned mix(const char *color, unsigned other, unsigned percent)
{
	unsigned rgb = (unsigned)strtoul(color + 1, NULL, 16), mixed = 0;

	for (unsigned shift = 0; shift < 24; shift += 8)
		mixed |= ((rgb >> shift & 255) * (100 - percent) + other * percent + 50) / 100
			 << shift;
	return mixed;
}

static double linear(unsigned channel)
{
	double c = (channel & 255) / 255.;

	return c <= 0.04045 ? c / 12.92 : pow((c + 0.055) / 1.055, 2.4);
}

/* As WCAG defines the relative luminance. */
static double luminance(unsigned rgb)
{
	return 0.2126 * linear(rgb >> 16) + 0.7152 * linear(rgb >> 8) + 0.0722 * linear(rgb);
}

/* Lower the HSL lightness by so many per cent. Mixing with black would turn a pale colour grey. */
static unsigned darken(const char *color, unsigned percent)
{
	unsigned rgb = mix(color, BLACK, 0), darker = 0;
	double c[] = { rgb >> 16, rgb >> 8 & 255, rgb & 255 };
	double from = (fmax(fmax(c[0], c[1]), c[2]) + fmin(fmin(c[0], c[1]), c[2])) / 2;
	double to = from * (100 - percent) / 100;
	double chroma = fmin(to, WHITE - to) / fmax(fmin(from, WHITE - from), 0.5);

	for (size_t i = 0; i < 3; i++)
		darker = darker << 8 | (unsigned)lround(to + (c[i] - from) * chroma);
	return darker;
}

/* The colour's lightest shade that has enough contrast with a light background. */
static unsigned readable_on(const char *color, unsigned background)
{
	unsigned percent = 0;

	while (luminance(background) + 0.05 <
	       CONTRAST_MIN * (luminance(darken(color, percent)) + 0.05))
		percent++;
	return darken(color, percent);
}

struct brand_text brand_readable_color(const char *color)
{
	struct brand_text t;

	snprintf(t.text, sizeof(t.text), "#%06x", readable_on(color, 0xffffff));
	return t;
}

/* Text has --accent, because it also stands on --pale. */
struct brand_text brand_style(void)
{
	const char *color = brand_color();
	unsigned pale = mix(color, WHITE, 92);
	struct brand_text t;

	snprintf(t.text, sizeof(t.text),
		 ":root{--brand:#%06x;--accent:#%06x;--deep:#%06x;--pale:#%06x}",
		 mix(color, BLACK, 0), readable_on(color, pale), mix(color, BLACK, 45), pale);
	return t;
}

/* ---- the logo ---- */

/* A browser that opens an SVG by its address would run its scripts in the page's origin. The policy prevents that,
 * even if logo_main() has missed one. */
void brand_send_logo(struct http_request *req)
{
	static const char *decoded; /* a record's texts never change, and are never freed */
	static uint8_t bytes[LOGO_MAX_BYTES];
	static size_t len;
	const char *text = brand_value("logo");

	if (text != decoded && sodium_base642bin(bytes, sizeof(bytes), text, strlen(text), NULL,
						 &len, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
		len = 0;
	decoded = text;
	if (len == 0) {
		http_reply(req, 404, "", 0);
		return;
	}
	http_reply_header(req, "Content-Type", brand_value("logo_type"));
	http_reply_header(req, "X-Content-Type-Options", "nosniff");
	http_reply_header(req, "Content-Security-Policy",
			  "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox");
	http_reply_header(req, "Cache-Control", "max-age=86400");
	http_reply(req, 200, (const char *)bytes, len);
}
