/* The commands. Each prints its own error messages and returns an enum exit_code. */
#ifndef TRIB_CTL_COMMANDS_H
#define TRIB_CTL_COMMANDS_H

#include "ctl/args.h"

int db_migrate(struct ctl *ctl, const struct args *args);
int db_protect(struct ctl *ctl, const struct args *args);
int store_list(struct ctl *ctl, const struct args *args);
int store_show(struct ctl *ctl, const struct args *args);
int store_lives(struct ctl *ctl, const struct args *args);
int store_replace(struct ctl *ctl, const struct args *args);
int store_limit(struct ctl *ctl, const struct args *args);
int store_revoke(struct ctl *ctl, const struct args *args);
int store_release(struct ctl *ctl, const struct args *args);
int store_accept(struct ctl *ctl, const struct args *args);
int store_close(struct ctl *ctl, const struct args *args);
int store_enroll(struct ctl *ctl, const struct args *args);
int store_set(struct ctl *ctl, const struct args *args);
int region_list(struct ctl *ctl, const struct args *args);
int region_show(struct ctl *ctl, const struct args *args);
int region_show_stores(struct ctl *ctl, const struct args *args); /* region show --relay */
int region_enroll(struct ctl *ctl, const struct args *args);
int region_replace(struct ctl *ctl, const struct args *args);
int store_move(struct ctl *ctl, const struct args *args);
int store_remove(struct ctl *ctl, const struct args *args);
int lane_pair(struct ctl *ctl, const struct args *args);
int lane_list(struct ctl *ctl, const struct args *args);
int lane_revoke(struct ctl *ctl, const struct args *args);
int account_list(struct ctl *ctl, const struct args *args);
int account_show(struct ctl *ctl, const struct args *args);
int account_adjust(struct ctl *ctl, const struct args *args);
int account_revive(struct ctl *ctl, const struct args *args);
int tier_list(struct ctl *ctl, const struct args *args);
int tier_set(struct ctl *ctl, const struct args *args);
int journal_show(struct ctl *ctl, const struct args *args);
int journal_verify(struct ctl *ctl, const struct args *args);
int books_resume(struct ctl *ctl, const struct args *args);
int books_check(struct ctl *ctl, const struct args *args);
int user_add(struct ctl *ctl, const struct args *args);
int user_list(struct ctl *ctl, const struct args *args);
int user_role(struct ctl *ctl, const struct args *args);
int user_disable(struct ctl *ctl, const struct args *args);
int user_password(struct ctl *ctl, const struct args *args);
int user_token(struct ctl *ctl, const struct args *args);
int proposal_list(struct ctl *ctl, const struct args *args);
int proposal_show(struct ctl *ctl, const struct args *args);
int proposal_approve(struct ctl *ctl, const struct args *args);
int proposal_reject(struct ctl *ctl, const struct args *args);
int log_list(struct ctl *ctl, const struct args *args);
int store_refund(struct ctl *ctl, const struct args *args);
int exception_list(struct ctl *ctl, const struct args *args);
int exception_show(struct ctl *ctl, const struct args *args);
int exception_propose(struct ctl *ctl, const struct args *args);
int exception_approve(struct ctl *ctl, const struct args *args);
int exception_reject(struct ctl *ctl, const struct args *args);
int rules_price(struct ctl *ctl, const struct args *args);
int rules_diff(struct ctl *ctl, const struct args *args);
int rules_try(struct ctl *ctl, const struct args *args);
int rules_check(struct ctl *ctl, const struct args *args);
int rules_publish(struct ctl *ctl, const struct args *args);
int rules_show(struct ctl *ctl, const struct args *args);
int import_plan(struct ctl *ctl, const struct args *args);
int import_run(struct ctl *ctl, const struct args *args);
int import_check(struct ctl *ctl, const struct args *args);
int import_back(struct ctl *ctl, const struct args *args);
int doctor(struct ctl *ctl, const struct args *args);
int version_show(struct ctl *ctl, const struct args *args);

/* cmd_member.c */
int member_search(struct ctl *ctl, const struct args *args);
int member_show(struct ctl *ctl, const struct args *args);
int member_edit(struct ctl *ctl, const struct args *args);
int member_export(struct ctl *ctl, const struct args *args);
int member_forget(struct ctl *ctl, const struct args *args);

/* cmd_card.c; card_block() also unblocks */
int card_block(struct ctl *ctl, const struct args *args);
int card_replace(struct ctl *ctl, const struct args *args);
int card_link(struct ctl *ctl, const struct args *args);
int card_merge(struct ctl *ctl, const struct args *args);
int card_pin(struct ctl *ctl, const struct args *args);
int card_make(struct ctl *ctl, const struct args *args);

#endif
