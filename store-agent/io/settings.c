#include "store-agent/io/settings.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "common/io/config/config_check.h"
#include "common/io/config/config_http.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/encode.h"
#include "common/io/file.h"
#include "common/io/http/http_proxies.h"
#include "common/io/http/tls_ca.h"
#include "common/io/upgrade_status.h"
#include "common/io/service.h"
#include "store-agent/io/rate.h"

#define SECTION "store"
#define TEXT(x) #x
#define TEXT_OF(macro) TEXT(macro)
#define MIB (UINT64_C(1) << 20)
#define TIMEOUT_MIN_MS 50
#define TIMEOUT_MAX_MS 3600000
#define ONLINE_WAIT_MAX_MS 10000
#define ENROLL_PORT 7312 /* and then the tills' */
#define COUNTER_PORT 7313

static const struct config_key keys[] = {
	{ .section = SECTION,
	  .key = "data_dir",
	  .type = CONFIG_PATH,
	  .fallback = STORE_DATA_DIR,
	  .help = "where keys and journal are kept" },
	{ .section = SECTION,
	  .key = "relay",
	  .type = CONFIG_ENDPOINT,
	  .help = "the relay's address, if not the one from enrolment" },
	{ .section = SECTION,
	  .key = "disk_reserve_mib",
	  .type = CONFIG_INT,
	  .fallback = TEXT_OF(STORE_RESERVE_MIB),
	  .min = 1,
	  .max = 1 << 20,
	  .help = "below this much free space sales stop; below half of it, top-ups and refunds too" },
	{ .section = SECTION,
	  .key = "http_listen",
	  .type = CONFIG_ENDPOINT,
	  .fallback = STORE_HTTP_LISTEN,
	  .help = "where tills on this host connect; loopback only, since it is not encrypted; "
		  "port 0: any free port, see endpoints.json in data_dir" },
	{ .section = SECTION,
	  .key = "http_socket",
	  .type = CONFIG_PATH,
	  .help = "a unix socket for tills on this host (mode 0660); a path of at most 107 bytes" },
	{ .section = SECTION,
	  .key = "lan_listen",
	  .type = CONFIG_ENDPOINT,
	  .help = "where tills on the store's network connect, always with TLS: ADDRESS:7312, or "
		  "*:7312 with lan_advertise" },
	{ .section = SECTION,
	  .key = "lan_advertise",
	  .type = CONFIG_STRING,
	  .help = "the host or address that those tills connect to, if not the one in lan_listen" },
	{ .section = SECTION,
	  .key = "connections_max",
	  .type = CONFIG_INT,
	  .fallback = "1024",
	  .min = CONNECTIONS_MIN,
	  .max = 65536,
	  .help = "maximum number of open connections of each listener; one more replaces an idle one" },
	{ .section = SECTION,
	  .key = "request_timeout_ms",
	  .type = CONFIG_INT,
	  .fallback = "10000",
	  .min = TIMEOUT_MIN_MS,
	  .max = TIMEOUT_MAX_MS,
	  .help = "time limit for a handshake and the first header, for a body, and for reading the answer" },
	{ .section = SECTION,
	  .key = "idle_timeout_ms",
	  .type = CONFIG_INT,
	  .fallback = "30000",
	  .min = TIMEOUT_MIN_MS,
	  .max = TIMEOUT_MAX_MS,
	  .help = "how long a paired till's connection may be idle" },
	{ .section = SECTION,
	  .key = "lane_rate",
	  .type = CONFIG_INT,
	  .fallback = "100",
	  .min = 0,
	  .max = RATE_MAX,
	  .help = "maximum requests per second of one lane, twice that in a burst; 0: no limit" },
	{ .section = SECTION,
	  .key = "online_wait_ms",
	  .type = CONFIG_INT,
	  .fallback = "1500",
	  .min = 0,
	  .max = ONLINE_WAIT_MAX_MS,
	  .help = "how long a till waits at most for money that other stores hold of a card; 0: not at all" },
	{ .section = SECTION,
	  .key = "online_top_ups_yuan",
	  .type = CONFIG_INT,
	  .fallback = "100000",
	  .min = 0,
	  .max = 1000000000,
	  .help = "only in the store ONLINE: the most that trib-crm may book as paid through gateways in a day" },
	{ .section = SECTION,
	  .key = "allowed_hosts",
	  .type = CONFIG_STRING,
	  .help = "other names that tills connect to, separated by commas: till.lan, 192.168.1.5" },
	{ .section = SECTION,
	  .key = "allowed_origins",
	  .type = CONFIG_STRING,
	  .help = "web pages that may call from a browser, separated by commas: https://pos.example" },
	{ .section = SECTION,
	  .key = "counter",
	  .type = CONFIG_BOOL,
	  .help = "serve the counter, the web app for cashiers, at http_listen and lan_listen; "
		  "if tills use lan_listen, set counter_listen too; "
		  "default: yes if the host was enrolled by a token, otherwise no" },
	{ .section = SECTION,
	  .key = "counter_listen",
	  .type = CONFIG_ENDPOINT,
	  .help = "a second port for the counter, such as *:7313, so that lan_listen keeps the "
		  "certificate that its tills know; default after a token: 7313, if the tills have 7312" },
	{ .section = SECTION,
	  .key = "counter_domain",
	  .type = CONFIG_STRING,
	  .help = "the name under which a proxy on this machine serves http_listen to the Internet, by TLS; "
		  "trib-hosted and trib-hq setup --domain set it" },
	{ .section = SECTION,
	  .key = "trusted_proxies",
	  .type = CONFIG_STRING,
	  .help = HTTP_PROXIES_HELP },
	{ .section = SECTION,
	  .key = "counter_idle_s",
	  .type = CONFIG_INT,
	  .fallback = "900",
	  .min = 1,
	  .max = 86400,
	  .help = "after so many seconds without an action, the counter signs its employee out" },
	{ .section = SECTION,
	  .key = "enroll_listen",
	  .type = CONFIG_ENDPOINT,
	  .help = "where a host that is not enrolled serves its enrolment page, and then its tills unless "
		  "lan_listen is set; default under systemd: lan_listen, or *:7312; otherwise no page" },
	{ .section = SECTION,
	  .key = "enroll_page_s",
	  .type = CONFIG_INT,
	  .fallback = "3600",
	  .min = 0,
	  .max = 30 * 86400,
	  .help = "for so many seconds after the start, that page takes a token; 0: no page" },
	{ .section = SECTION,
	  .key = "enroll_chain",
	  .type = CONFIG_STRING,
	  .help = "that page takes only this chain's tokens: the 16 characters after TRIB-STORE- in any of them" },
	{ .section = SECTION,
	  .key = "printer",
	  .type = CONFIG_STRING,
	  .help = "the counter's ESC/POS receipt printer: ADDRESS:9100, or a device file such as "
		  "/dev/usb/lp0" },
	{ .section = SECTION,
	  .key = "upgrade_status",
	  .type = CONFIG_PATH,
	  .fallback = UPGRADE_STATUS_PATH,
	  .help = UPGRADE_STATUS_HELP },
	{ .section = SECTION,
	  .key = "console_dir",
	  .type = CONFIG_PATH,
	  .fallback = TRIB_CONSOLE_DIR,
	  .help = "folder of the modules that the counter shares; its own folder is beside it" },
};
#define N_KEYS (sizeof(keys) / sizeof(keys[0]))

/* "SCHEME://HOST[:PORT]" with nothing after it, as browsers send it. */
static bool is_origin(const char *s)
{
	size_t scheme = strspn(s, "abcdefghijklmnopqrstuvwxyz0123456789+-.");
	struct endpoint e;

	if (scheme == 0 || strncmp(s + scheme, "://", 3) != 0)
		return false;
	s += scheme + 3;
	if (config_is_host(s) && strchr(s, ':') == NULL)
		return true;
	return strchr(s, '/') == NULL && endpoint_parse(s, &e) == 0 && config_is_host(e.host);
}

/* Split the list within `text`, which is modified; trim and check its items. */
static int split(const struct settings *s, char *err, const char *key, char *text,
		 bool (*is_good)(const char *), const char *what,
		 const char *ret[LISTENERS_NAMES_MAX + 1])
{
	size_t n = 0;
	char *item;

	while ((item = strsep(&text, ",")) != NULL) {
		size_t len;

		item += strspn(item, " \t");
		len = strlen(item);
		while (len > 0 && strchr(" \t", item[len - 1]) != NULL)
			item[--len] = '\0';
		if (!is_good(item))
			return config_refuse(s->config, SECTION, key, err,
					     "must be %s, separated by commas, not '%s'", what,
					     item);
		if (n == LISTENERS_NAMES_MAX)
			return config_refuse(s->config, SECTION, key, err, "has more than %d items",
					     LISTENERS_NAMES_MAX);
		ret[n++] = item;
	}
	return 0;
}

static int read_lists(struct settings *s, char *err)
{
	const char *hosts = config_string(s->config, SECTION, "allowed_hosts");
	const char *origins = config_string(s->config, SECTION, "allowed_origins");
	int r = 0;

	if ((hosts != NULL && (s->hosts = strdup(hosts)) == NULL) ||
	    (origins != NULL && (s->origins = strdup(origins)) == NULL))
		return config_refuse(s->config, SECTION, "allowed_hosts", err,
				     "needs more memory than there is");
	if (s->hosts != NULL)
		r = split(s, err, "allowed_hosts", s->hosts, config_is_host,
			  "host names or addresses without scheme and port",
			  s->listen.allowed_hosts);
	if (r == 0 && s->origins != NULL)
		r = split(s, err, "allowed_origins", s->origins, is_origin,
			  "origins such as https://pos.example or http://127.0.0.1:8080",
			  s->listen.allowed_origins);
	return r;
}

static int read_proxy(struct settings *s, char *err)
{
	const char *domain = config_string(s->config, SECTION, "counter_domain");
	const char *proxies = config_string(s->config, SECTION, "trusted_proxies");

	if (domain != NULL && !config_is_host(domain))
		return config_refuse(s->config, SECTION, "counter_domain", err,
				     "must be a host name without scheme and port");
	if (!http_proxies_are_valid(proxies))
		return config_refuse(s->config, SECTION, "trusted_proxies", err,
				     HTTP_PROXIES_WRONG);
	s->listen.counter_domain = domain;
	s->listen.trusted_proxies = proxies;
	return 0;
}

/* Whoever starts the program by hand has a shell, may run several on one machine, and expects exit status 3 from a host
 * that is not enrolled. So such a program opens no port that its configuration does not name. */
static bool may_use_enroll_listen(const struct settings *s)
{
	return config_has(s->config, SECTION, "enroll_listen") || service_is_managed();
}

static int read_enroll_page(struct settings *s, char *err)
{
	const char *chain = config_string(s->config, SECTION, "enroll_chain");
	bool has_listen = config_has(s->config, SECTION, "enroll_listen");
	struct config_tls *t = &s->enroll_listen;

	*t = (struct config_tls){ .is_set = true, .at = { "*", ENROLL_PORT } };
	if (has_listen)
		config_endpoint(s->config, SECTION, "enroll_listen", &t->at);
	else if (s->listen.lan.is_set)
		*t = s->listen.lan;
	t->is_every = config_is_every_address(t->at.host);
	if (may_use_enroll_listen(s))
		s->enroll_page_s = (unsigned)config_int(s->config, SECTION, "enroll_page_s");
	s->has_enroll_chain = chain != NULL;
	if (chain != NULL &&
	    base32_decode(chain, strlen(chain), s->enroll_chain, sizeof(s->enroll_chain)) < 0)
		return config_refuse(s->config, SECTION, "enroll_chain", err,
				     "must be the 16 characters after TRIB-STORE- in a token");
	return 0;
}

/* The configuration file overrides what a token has switched on. */
static void read_counter(struct settings *s)
{
	char address[256];
	size_t len;

	if (s->counter_address == NULL &&
	    file_read(s->data_dir, COUNTER_ADDRESS_FILE, address, sizeof(address) - 1, &len) == 0) {
		address[len] = '\0';
		address[strcspn(address, "\n")] = '\0';
		s->counter_address = config_is_host(address) ? strdup(address) : NULL;
	}
	s->listen.has_pages = config_has(s->config, SECTION, "counter") ?
				      config_bool(s->config, SECTION, "counter") :
				      s->counter_address != NULL;
	if (!s->listen.has_pages || s->counter_address == NULL)
		return;
	if (!s->listen.lan.is_set && may_use_enroll_listen(s)) {
		s->listen.lan = s->enroll_listen;
		s->listen.lan.advertise = s->counter_address;
	}
	if (s->listen.lan.is_set && s->listen.lan.at.port == ENROLL_PORT) {
		s->listen.counter = s->listen.lan;
		s->listen.counter.at.port = COUNTER_PORT;
	}
}

int settings_read_listeners(struct settings *s, char *err)
{
	const char *path = config_string(s->config, SECTION, "http_socket");
	size_t most = sizeof(((struct sockaddr_un *)0)->sun_path) - 1;
	int r = config_plain_listen(s->config, SECTION, "http_listen", "lan_listen",
				    &s->listen.http, err);

	if (r == 0 && path != NULL && strlen(path) > most)
		r = config_refuse(s->config, SECTION, "http_socket", err,
				  "has a path of %zu bytes; at most %zu are possible", strlen(path),
				  most);
	s->listen.socket_path = path;
	if (r == 0)
		r = config_tls_listen(s->config, SECTION, "lan_listen", "lan_advertise",
				      &s->listen.lan, err);
	if (r == 0)
		r = read_enroll_page(s, err);
	if (r < 0)
		return r;
	read_counter(s);
	if (!s->listen.has_pages || !config_has(s->config, SECTION, "counter_listen"))
		return 0;
	if (!config_has(s->config, SECTION, "lan_listen"))
		return config_refuse(
			s->config, SECTION, "counter_listen", err,
			"is a second port: without tills on the network, use lan_listen");
	return config_tls_listen(s->config, SECTION, "counter_listen", "lan_advertise",
				 &s->listen.counter, err);
}

static int read_printer(struct settings *s, char *err)
{
	const char *text = config_string(s->config, SECTION, "printer");

	if (text == NULL || printer_parse_address(text, &s->printer) == 0)
		return 0;
	return config_refuse(
		s->config, SECTION, "printer", err,
		"must be a numeric address and a port, such as 192.168.1.20:9100, or a "
		"device file, such as /dev/usb/lp0, not '%s'",
		text);
}

static unsigned read_unsigned(const struct settings *s, const char *key)
{
	return (unsigned)config_int(s->config, SECTION, key);
}

int settings_read(const char *path, struct settings *ret, char *err)
{
	struct settings s = { .config = NULL };
	int r = config_read(path, keys, N_KEYS, &s.config, err);

	if (r < 0)
		return r;
	s.data_dir = config_string(s.config, SECTION, "data_dir");
	if (config_has(s.config, SECTION, "relay"))
		snprintf(s.relay, sizeof(s.relay), "%s", config_string(s.config, SECTION, "relay"));
	s.lane_rate = read_unsigned(&s, "lane_rate");
	s.disk_reserve_bytes = (uint64_t)config_int(s.config, SECTION, "disk_reserve_mib") * MIB;
	s.online_wait_ms = read_unsigned(&s, "online_wait_ms");
	s.online_top_ups_max = 100 * (int64_t)read_unsigned(&s, "online_top_ups_yuan");
	s.counter_idle_s = read_unsigned(&s, "counter_idle_s");
	s.upgrade_status = config_string(s.config, SECTION, "upgrade_status");
	s.console_dir = config_string(s.config, SECTION, "console_dir");
	s.listen.connections_max = read_unsigned(&s, "connections_max");
	s.listen.request_timeout_ms = read_unsigned(&s, "request_timeout_ms");
	s.listen.idle_timeout_ms = read_unsigned(&s, "idle_timeout_ms");
	r = settings_read_listeners(&s, err);
	if (r == 0)
		r = read_lists(&s, err);
	if (r == 0)
		r = read_proxy(&s, err);
	if (r == 0)
		r = read_printer(&s, err);
	if (r == 0)
		*ret = s;
	else
		settings_finish(&s);
	return r;
}

static bool has_file(const struct settings *s, const char *name)
{
	char path[4200];

	snprintf(path, sizeof(path), "%s/%s", s->data_dir, name);
	return access(path, F_OK) == 0;
}

/* Whether the next start may give lan_listen the CA's certificate in place of one that tills know. */
static bool replaces_certificate(const struct settings *s)
{
	return s->listen.has_pages && s->listen.lan.is_set && !s->listen.counter.is_set &&
	       has_file(s, TLS_CERT_FILE) && !has_file(s, TLS_ISSUED_FILE);
}

int settings_check(const struct settings *s, char *err)
{
	int r = config_check_data_dir(s->config, SECTION, "data_dir", err);

	if (r == 0)
		r = config_check_listen(s->config, SECTION, "http_listen", err);
	if (r == 0 && s->listen.socket_path != NULL)
		r = config_check_parent(s->config, SECTION, "http_socket", err);
	if (r != 0)
		return r;
	r = config_check_listen(s->config, SECTION, "lan_listen", err);
	if (r == 0 && s->listen.counter.is_set)
		r = config_check_listen(s->config, SECTION, "counter_listen", err);
	if (r == 0 && replaces_certificate(s)) {
		(void)config_refuse(s->config, SECTION, "counter", err,
				    "gives lan_listen another certificate, which tills with "
				    "tls_fingerprint or a copy of tls.crt refuse: add "
				    "counter_listen = *:7313");
		return 1;
	}
	return r < 0 && tls_listener_may_lack_address(s->data_dir) ? 1 : r;
}

void settings_finish(struct settings *s)
{
	config_destroy(s->config);
	free(s->counter_address);
	free(s->hosts);
	free(s->origins);
	memset(s, 0, sizeof(*s));
}

void settings_print_help(FILE *f)
{
	config_print_help(keys, N_KEYS, f);
}
