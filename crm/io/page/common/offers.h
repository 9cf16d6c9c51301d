/* Shows the offers of the rules in force on any page. crm/io/offers has their words. */
#ifndef TRIB_CRM_PAGE_OFFERS_H
#define TRIB_CRM_PAGE_OFFERS_H

#include "common/io/rules/offer_words.h"
#include "crm/io/page/common/request.h"

/* A step that must come before all other functions here. It needs no session, and leaves `kept` and `text` alone. */
void offers_load(struct page_request *r, page_handler *next);

/* The same, for a page whose own statement has returned book.offer_reader(). */
void offers_load_from(struct page_request *r, const char *reader, page_handler *next);

/* The request's member, or a new one. Valid until the handler returns. */
struct offer_reader offers_reader(const struct page_request *r);

/* Whether a list may get another row. The rest of a page's 50 KB is for that row, the frame, style and logo. */
bool offers_has_room(const struct page_request *r);

/* False: the coupon's rule is gone, over or not for this member, so the page must not promise it. */
bool offers_describe_coupon(const struct page_request *r, const char *rule,
			    struct offer_words *ret);

/* The coloured end of a `.ticket`. */
void offers_add_stub(struct page_request *r, const struct offer_words *w);

/* Whether the member's store gives any article for points. */
bool offers_has_redemptions(const struct page_request *r);

/* Whether a membership can be bought on the page now. */
bool offers_has_plans(const struct page_request *r);

/* A <small> for each of the first benefits whose rule names this tier. */
void offers_add_tier_benefits(struct page_request *r, const char *tier, size_t most);

/* A <small> for the first of these that the member does not have yet. */
void offers_add_tier_gain(struct page_request *r, const char *tier);

/* The `.face` with the `principal` and `bonus` of an object. */
void offers_add_balance(struct page_request *r, const json_t *balance);

/* The first page's banner, if an online top-up gets a bonus. `page` is the result of book.member_page(). */
void offers_add_top_up_banner(struct page_request *r, const json_t *page);

/* The fields `amount` and `other_amount`, for the `steps` of ONLINE's quote. If these are few, it adds usual amounts
 * to `steps`, within the limits for the `principal` of `balance`. */
void offers_add_amounts(struct page_request *r, json_t *steps, const json_t *balance);

/* A `.list` with a form for each of the `packages` or `memberships` of ONLINE's catalog. */
void offers_add_packages(struct page_request *r, const json_t *packages);
void offers_add_plans(struct page_request *r, const json_t *plans);

/* What a package pays for, saves, and how long it lasts. */
void offers_add_package_terms(struct page_request *r, const char *id);

/* The limits of one top-up and of the balance. */
void offers_add_limits(struct page_request *r);

/* The link to the chain's terms; with `is_top_up`, also how long the paid money lasts. */
void offers_add_terms_link(struct page_request *r, bool is_top_up);

/* Add a line for each article that a period of this plan and tier includes. */
void offers_add_included(struct page_request *r, const char *id, const char *tier);

/* What a membership's cancellation pays (EN31), as static text in the request's language. */
const char *offers_membership_refund_terms(const struct page_request *r);

#endif
