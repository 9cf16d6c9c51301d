/* What the functions of schema/service/crm_appointments.sql return to the API and to the pages. */
#ifndef TRIB_CRM_APPOINTMENT_ERRORS_H
#define TRIB_CRM_APPOINTMENT_ERRORS_H

/* The note of the follow-up that a flag opens. */
#define NO_SHOWS_NOTE                                                      \
	"180 天内爽约 3 次，在线预约已暂停。请联系会员，再解除爽约标记。 " \
	"Three no-shows in 180 days have stopped online booking. Call the member, and then lift the flag."

/* As CRM_ERRORS of crm/io/api/errors.h. */
/* clang-format off */
#define APPOINTMENT_ERRORS(X) \
	X("no_such_member", 404, \
	  "没有找到该会员。刚开通的账户请稍后再试。", \
	  "There is no such member. If the account is new, try again in a moment.") \
	X("no_such_service", 400, \
	  "该门店没有这个项目，或所选的员工或房间不提供该项目。", \
	  "The store has no such service, or not with this employee or room.") \
	X("bad_time", 400, \
	  "请选择日期和时间，如 2027-01-31 和 10:00。", \
	  "Choose a day and a time, such as 2027-01-31 and 10:00.") \
	X("time_passed", 400, \
	  "这个时间已经过去，请选择之后的时间。", \
	  "This time has passed. Choose a later one.") \
	X("too_far_ahead", 400, \
	  "这一天还不能预约，请选择较近的日期。", \
	  "This day cannot be booked yet. Choose an earlier one.") \
	X("time_not_free", 409, \
	  "这个时间已约满或不在营业时间内，请另选时间。", \
	  "This time is taken, or the store does not offer it. Choose another one.") \
	X("already_booked", 409, \
	  "该账户在这个时间已有预约。", \
	  "This account has an appointment at that time already.") \
	X("walk_in_booked", 409, \
	  "这位散客在这个时间已有预约。如为同行的另一位，请换一个称呼。", \
	  "This walk-in has an appointment at that time already. For a companion, give another name.") \
	X("no_such_resource", 400, \
	  "该门店没有这个员工或房间。", \
	  "The store has no such employee or room.") \
	X("ends_before_start", 400, \
	  "结束时间须晚于开始时间。", \
	  "The end must be after the start.") \
	X("time_off_overlaps", 409, \
	  "这些安排与休假冲突。休假未保存，预约均未取消，请先改期、换人或取消。", \
	  "These overlap the time off. Nothing was saved or cancelled. Move or cancel them first.") \
	X("is_time_off", 409, \
	  "这是休假，只能取消。", \
	  "This is time off, which can only be cancelled.") \
	X("appointment_marked", 409, \
	  "已登记或已取消的预约不能改期。请先撤回登记，或重新预约。", \
	  "A marked or cancelled appointment cannot be moved. Undo the mark, or book a new one.") \
	X("too_many_appointments", 409, \
	  "最多只能同时有 3 个预约。请先取消一个，或联系门店。", \
	  "You can have at most 3 open appointments. Cancel one, or call the store.") \
	X("booking_stopped", 409, \
	  "因多次爽约，在线预约已暂停，请联系门店。爽约不扣任何费用。", \
	  "After three missed appointments, online booking is stopped. Please call the store. There is no fee.") \
	X("too_late_to_change", 409, \
	  "只能在开始前 2 小时以上在线改期或取消，请联系门店。", \
	  "You can move or cancel an open appointment until 2 hours before. Please call the store.") \
	X("appointment_cancelled", 409, \
	  "该预约已取消，请重新预约。", \
	  "This appointment was cancelled. Book a new one.") \
	X("too_early_to_mark", 409, \
	  "预约当天起才能登记到店，开始时间过后才能登记爽约。", \
	  "An arrival can be marked from the appointment's day, and a no-show from its start.")
/* clang-format on */

#endif
