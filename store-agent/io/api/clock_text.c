/* Says in words what is wrong with the host's clock, and what to do; called by answer.c and
 * health.c. */
#include "store-agent/io/api/answer_internal.h"

/* The guide for stores lists the code's own message, so each text begins with it. */
#define UNTRUSTED_ZH "本机时钟不可信，暂停交易。"
#define UNTRUSTED_EN "This machine's clock cannot be trusted; trading is paused. "

struct clock_text clock_text_of(enum agent_clock_why why)
{
	switch (why) {
	case AGENT_CLOCK_BELIEVED:
		break;
	case AGENT_CLOCK_OFF_RELAY:
		return (struct clock_text){
			"本机时间有误，门店按区域中继的时间营业。请校准时间，"
			"否则断网时重启后将不能消费。",
			"This machine's clock is wrong; the store goes by its region's. Set it "
			"right: after a restart without a connection the store could not sell."
		};
	case AGENT_CLOCK_BEFORE_CERTIFICATE:
		return (struct clock_text){
			UNTRUSTED_ZH "时间早于门店入网之日，可能是主板电池没电。"
				     "请恢复网络，或校准时间。",
			UNTRUSTED_EN "It is earlier than the day on which the store was set up: "
				     "the battery may be empty. Connect the store, or set the "
				     "clock."
		};
	case AGENT_CLOCK_BEFORE_MESSAGE:
		return (struct clock_text){
			UNTRUSTED_ZH "时间早于总部最近发来的消息。请恢复网络，或校准时间。",
			UNTRUSTED_EN "It is earlier than the last message from HQ. Connect the "
				     "store, or set the clock."
		};
	case AGENT_CLOCK_BEFORE_ENTRY:
		return (struct clock_text){
			UNTRUSTED_ZH "时间早于最后一笔交易。请恢复网络，哪怕片刻；"
				     "或校准时间。",
			UNTRUSTED_EN "It is earlier than the last sale. Connect the store, if only "
				     "for a moment, or set the clock."
		};
	case AGENT_CLOCK_AFTER_ENTRY:
		return (struct clock_text){
			UNTRUSTED_ZH "距最后一笔交易已超过七天，或时间超前。"
				     "请恢复网络，哪怕片刻；或校准时间。",
			UNTRUSTED_EN "The last sale was more than seven days ago, or the clock is "
				     "ahead. Connect the store, if only for a moment, or set the "
				     "clock."
		};
	}
	return (struct clock_text){ NULL, NULL };
}
