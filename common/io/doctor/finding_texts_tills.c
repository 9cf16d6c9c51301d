/* The texts of findings about a store's tills, their certificate and the counter's printer. */
#include "common/io/doctor/finding_texts.h"

#include <stddef.h>

const struct finding_text finding_texts_tills[] = {
	/* tills */
	{ "lanes_ok", "{lanes} paired; {called} called since the service started",
	  "已配对 {lanes} 台，启动后有 {called} 台访问过", NULL, NULL, NULL, NULL },
	{ "lanes_idle", "{lanes} paired; none called since the service started",
	  "已配对 {lanes} 台，启动后均未访问过", NULL, NULL, NULL, NULL },
	{ "lanes_none", "no till is paired, so nobody can sell", "没有已配对的收银台，无法交易",
	  "The store is new, or all tills were revoked.", "新开门店，或已全部吊销。",
	  "Enter the manager's code at the counter, or run: tribctl lane pair --lane 1",
	  "请在收银端输入店长码。如使用自有收银系统，请执行 tribctl lane pair --lane 1 获取配对码。" },
	{ "lan_ok", "{url}; the certificate is good until {expires_at}",
	  "{url}，证书有效期至 {expires_at}", NULL, NULL, NULL, NULL },
	{ "lan_ca_ok", "devices install {url}/ca.crt; its SHA-256 is {fingerprint}",
	  "设备须安装 {url}/ca.crt，其 SHA-256 指纹为 {fingerprint}", NULL, NULL, NULL, NULL },
	{ "lan_ca_tills",
	  "{url} shows the counter's certificate; tills without a call since the start: {tills}",
	  "{url} 使用收银端的证书；启动后尚未访问过的收银台：{tills} 台",
	  "They may be off. But a till that knows the earlier tls_fingerprint, or has a copy of "
	  "tls.crt, refuses this certificate.",
	  "可能只是没有开机；但核对原 tls_fingerprint 或 tls.crt 副本的收银台会拒绝该证书。",
	  "Try each till. If one cannot connect, give it tls_pin. Or add counter_listen = *:7313 to "
	  "store.conf and restart: tills get tls.crt again, and the counter's devices use that port.",
	  "请逐台试用。连不上的可改用 tls_pin；也可在 store.conf 中加入 counter_listen = *:7313 后重启，"
	  "收银台恢复使用 tls.crt，收银端的设备改用该端口。" },
	{ "lan_ca_not_private", "{url}: tablets cannot trust the certificate",
	  "{url}：平板无法信任该证书",
	  "The host's CA may certify only private addresses, and names that end in .local.",
	  "主机的根证书只能为内网地址和以 .local 结尾的名称签发证书。",
	  "Set lan_advertise to such an address or name, and restart. Or put your own certificate "
	  "into the data folder, as tls.crt and tls.key.",
	  "把 lan_advertise 改为这样的地址或名称后重启；或将自有证书放入数据目录，命名为 tls.crt 和 tls.key。" },
	{ "lan_ca_failed", "{url}: the host's CA cannot issue a certificate: {detail}",
	  "{url}：主机的根证书无法签发证书：{detail}",
	  "The disk is full, the clock is wrong, or a file is damaged. Tablets may refuse the host.",
	  "磁盘已满、时间有误或文件损坏。平板可能拒绝连接。",
	  "Fix the cause, and restart. If ca.key is lost, remove ca.key and ca.crt from {dir}, "
	  "restart, and install the new ca.crt on each device.",
	  "排除原因后重启。如果 ca.key 已丢失，请从 {dir} 删除 ca.key 和 ca.crt 并重启，再在每台设备上安装新的 ca.crt。" },
	{ "lan_address_missing",
	  "this host does not have the address {address}: no till can call {url}",
	  "本机没有地址 {address}，收银台无法访问 {url}",
	  "The store's network is down, or its router gave this host another address. Tills on "
	  "this host can keep selling.",
	  "店内网络中断，或路由器给本机分配了其他地址。本机上的收银台可继续营业。",
	  "Check the cable, and the address with: ip address. Once the address is back, tills "
	  "can connect again. Set the router to always give this host the same address.",
	  "检查网线，并执行 ip address 查看。地址恢复后自动继续；请在路由器上为本机固定该地址。" },
	{ "lan_lacks_name", "{url}: the certificate is for another name or address",
	  "{url}：证书中没有该名称或地址",
	  "lan_listen or lan_advertise changed after it was made. Only tills that pin it will trust it.",
	  "证书生成后修改过 lan_listen 或 lan_advertise，只有固定了证书的收银台才会信任它。",
	  "Remove tls.key and tls.crt from {dir}, restart, and give every till the new "
	  "fingerprint: tribctl lane pair shows it.",
	  "从 {dir} 删除 tls.key 和 tls.crt 并重启，再把新指纹告知每台收银台（tribctl lane pair 会显示）。" },
	{ "lan_expires", "{url}: the certificate ends on {expires_at}",
	  "{url}：证书将于 {expires_at} 到期",
	  "No successor could be made: check the disk and the clock.",
	  "未能自动换发证书，请检查磁盘和时钟。",
	  "systemctl restart {systemd_unit} makes its successor with the same key. Tills that pin the key go "
	  "on; those that know the fingerprint need the new one: tribctl lane pair shows it.",
	  "执行 systemctl restart {systemd_unit}，会用同一密钥签发新证书。固定公钥的收银台不受影响；按指纹识别的"
	  "须改用新指纹（tribctl lane pair 会显示）。" },
	{ "lan_expires_own", "{url}: your certificate ends on {expires_at}",
	  "{url}：自行安装的证书将于 {expires_at} 到期", "It was installed by hand.",
	  "证书由人工安装。", "Put its successor into {dir}/tls.crt and tls.key, and restart.",
	  "把新证书和密钥放入 {dir} 的 tls.crt 和 tls.key，然后重启。" },
	{ "lan_expired", "{url}: the certificate ended on {expires_at}",
	  "{url}：证书已于 {expires_at} 到期", "Tills on the network may refuse it.",
	  "网络上的收银台可能拒绝连接。",
	  "systemctl restart {systemd_unit} makes its successor with the same key. Tills that pin the key go "
	  "on; those that know the fingerprint need the new one: tribctl lane pair shows it.",
	  "执行 systemctl restart {systemd_unit}，会用同一密钥签发新证书。固定公钥的收银台不受影响；按指纹识别的"
	  "须改用新指纹（tribctl lane pair 会显示）。" },
	{ "lan_expired_own", "{url}: your certificate ended on {expires_at}",
	  "{url}：自行安装的证书已于 {expires_at} 到期", "Tills on the network may refuse it.",
	  "网络上的收银台可能拒绝连接。",
	  "Put its successor into {dir}/tls.crt and tls.key, and restart.",
	  "把新证书和密钥放入 {dir} 的 tls.crt 和 tls.key，然后重启。" },
	{ "lan_not_begun", "{url}: the certificate begins only on {begins_at}",
	  "{url}：证书要到 {begins_at} 才生效",
	  "It was made while this host's clock was ahead. Tills that check its dates refuse it.",
	  "签发证书时本机时间超前。会检查有效期的收银台将拒绝连接。",
	  "Remove only tls.crt from {dir} and restart: the key stays. Tills that know the fingerprint need "
	  "the new one: tribctl lane pair shows it.",
	  "只删除 {dir} 中的 tls.crt 并重启，密钥不变。按指纹识别的收银台须改用新指纹（tribctl lane pair "
	  "会显示）。" },

	/* the counter's printer */
	{ "printer_ok", "{printer} can be reached", "{printer} 可以连接", NULL, NULL, NULL, NULL },
	{ "printer_off", "{printer} does not answer: {detail}", "{printer} 没有响应：{detail}",
	  "It is off, has no paper, or has another address. The store keeps selling.",
	  "打印机未开机、缺纸或地址已变。门店可照常营业。",
	  "Check its power and cable. Compare the address in the counter's Settings with its self-test page.",
	  "检查电源和连线，并核对收银端“设置”中的地址与打印机自检页上的地址。" },
	{ "printer_hidden", "{printer} cannot be opened: {detail}", "无法打开 {printer}：{detail}",
	  "The printer is off or unplugged, or the service may not use devices.",
	  "打印机未开机、未连接，或服务无权使用设备。",
	  "Check its power and cable. Run systemctl edit trib-store, add PrivateDevices=no and "
	  "SupplementaryGroups=lp under [Service], and restart.",
	  "检查电源和连线。执行 systemctl edit trib-store，在 [Service] 下加入 PrivateDevices=no 和 "
	  "SupplementaryGroups=lp，然后重启。" },
	{ "printer_unused", "nothing prints on {printer}", "{printer} 不会被使用",
	  "Only the counter prints, and it is off.", "只有收银端会打印，而收银端未启用。",
	  "Set counter = yes in store.conf, or remove printer.",
	  "在 store.conf 中设置 counter = yes，或删除 printer。" },

	{ NULL, NULL, NULL, NULL, NULL, NULL, NULL },
};
