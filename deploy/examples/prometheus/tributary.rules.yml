# Alerts of a chain. HQ reports on every store from the store's own signed heartbeats, so Prometheus needs to reach
# only HQ and the relays.
#
# Each alert has summary and action, and both in Chinese: summary_zh, action_zh. "critical" needs action now,
# "warning" today. Stores keep selling during all of these alerts except TributaryStoreStopped.

groups:
  - name: tributary-hq
    rules:
      - alert: TributaryHqDown
        expr: up{job="tributary-hq"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "trib-hq on {{ $labels.instance }} does not answer"
          action: >-
            Start it again and read its log (journalctl -u trib-hq). Stores can keep selling, and the relays keep their
            entries; until then stores cannot get money that other stores hold.
          summary_zh: "总部服务 trib-hq（{{ $labels.instance }}）无响应"
          action_zh: "重新启动并查看日志（journalctl -u trib-hq）。门店可继续交易，流水保存在区域中继；期间无法调用其他门店持有的余额。"

      - alert: TributaryHqKeepsRestarting
        expr: changes(process_start_time_seconds{job="tributary-hq"}[15m]) > 3
        labels: {severity: critical}
        annotations:
          summary: "trib-hq on {{ $labels.instance }} has restarted {{ $value }} times in 15 minutes"
          action: >-
            Read why it stops in its log (journalctl -u trib-hq). Stores can keep selling with the money that they hold.
          summary_zh: "总部服务 trib-hq（{{ $labels.instance }}）在 15 分钟内重启了 {{ $value }} 次"
          action_zh: "在日志中查看它退出的原因（journalctl -u trib-hq）。门店可用本店持有的余额继续交易。"

      - alert: TributaryDatabaseAway
        expr: tributary_hq_database_up == 0 unless tributary_hq_standby == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "HQ cannot write its books: PostgreSQL is not available"
          action: >-
            Check that PostgreSQL runs, has free disk space and accepts connections. trib-hq reconnects automatically;
            nothing is lost.
          summary_zh: "总部无法记账：PostgreSQL 不可用"
          action_zh: "检查 PostgreSQL 是否运行、磁盘是否已满、能否连接。恢复后 trib-hq 会自动重连，不会丢失数据。"

      - alert: TributaryBooksUnverified
        expr: tributary_hq_books_unverified == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Cards do not pay across stores: HQ has not yet verified its books after a restart or a restore"
          action: >-
            Open Settings › Diagnostics in the console, or run tribctl doctor at HQ. It says what HQ waits for, and what
            to do. Stores can keep selling with the money that they hold.
          summary_zh: "总部重启或恢复数据库后尚未核实账目，余额暂时不能跨店使用"
          action_zh: "在管理后台打开“设置 › 诊断”，或在总部执行 tribctl doctor，查看总部在等什么，并按提示处理。门店可用本店持有的余额继续交易。"

      - alert: TributaryHqDiskFillsUp
        expr: min by (instance) (tributary_hq_disk_free_bytes) < 2e9
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "HQ or its PostgreSQL on {{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk"
          action: "Run tribctl doctor there, and enlarge the disk that it names. When it is full, nothing is booked."
          summary_zh: "总部（{{ $labels.instance }}）或其 PostgreSQL 的磁盘仅剩 {{ $value | humanize1024 }}B"
          action_zh: "在该机器上执行 tribctl doctor，并扩容它指出的磁盘。磁盘写满后无法入账。"

      - alert: TributaryOnlyStandbys
        expr: min(tributary_hq_standby) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Only a standby of HQ runs, and it does not take over"
          action: "Run tribctl doctor on both machines of HQ. The standby may have other keys."
          summary_zh: "总部只有备用进程在运行，且没有接管"
          action_zh: "在总部的两台机器上执行 tribctl doctor。备用进程的密钥可能不一致。"

      - alert: TributaryStandbyMissing
        expr: tributary_hq_standby_missing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "HQ has no standby that could take over"
          action: "Run tribctl doctor on both machines of HQ."
          summary_zh: "总部没有可以接管的备用进程"
          action_zh: "在总部的两台机器上执行 tribctl doctor。"

      - alert: TributaryBookingStalled
        expr: tributary_hq_backlog_entries > 0 and increase(tributary_hq_booked_entries_total[10m]) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} entries wait at HQ and none is booked"
          action: >-
            Read trib-hq's log for books_group_refused and quarantine_refused; look for long transactions and locks in
            PostgreSQL (pg_stat_activity).
          summary_zh: "总部有 {{ $value }} 条流水等待入账，但没有任何进展"
          action_zh: >-
            在 trib-hq 日志中查找 books_group_refused 和 quarantine_refused；检查 PostgreSQL
            是否有长事务或锁（pg_stat_activity）。

      - alert: TributaryEntriesQuarantined
        expr: increase(tributary_hq_quarantined_entries_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "HQ received entries that it cannot book"
          action: >-
            They are kept but counted in no sum, and so are all later entries of their accounts. Find the store and the
            reason in the open exceptions (book.exception) before you pay out anything for these accounts.
          summary_zh: "收到总部无法入账的流水"
          action_zh: "这些流水已隔离保存，不计入任何合计，相关账户后续流水同样隔离。请先在未结异常（book.exception）中查明门店和原因，再处理这些账户的款项。"

      - alert: TributaryProofFailing
        expr: tributary_hq_proof_failing == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The books check has found differences, or has not run"
          action: "Run tribctl doctor at HQ."
          summary_zh: "账目核对发现差异，或未能完成"
          action_zh: "在总部执行 tribctl doctor。"
      - alert: TributaryBackupFailing
        expr: tributary_hq_backup_failing == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The backups of HQ's database do not work"
          action: "Run tribctl doctor at HQ."
          summary_zh: "总部数据库的备份出现故障"
          action_zh: "在总部执行 tribctl doctor。"
      - alert: TributaryArchiveFailing
        expr: tributary_hq_archive_failing == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "HQ's archive does not answer, or lacks rows"
          action: >-
            Run tribctl doctor at HQ. Stores keep selling, but do not replace a host or a relay until the archive is
            back.
          summary_zh: "总部的归档库无响应或缺少数据"
          action_zh: "在总部执行 tribctl doctor。门店可继续交易；归档库恢复之前，请勿更换门店主机或区域中继。"
      - alert: TributaryReplicaUnused
        expr: tributary_hq_replica_usable == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Reports load the primary, because the replica cannot be used"
          action: "Run tribctl doctor at HQ."
          summary_zh: "只读副本不可用，报表正由主库承担"
          action_zh: "在总部执行 tribctl doctor。"
      - alert: TributaryExceptionsOpen
        expr: tributary_hq_exceptions_open > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} open exceptions of kind {{ $labels.kind }}"
          action: "A user must check each one: select * from book.exception where state = 'open'."
          summary_zh: "有 {{ $value }} 个未结异常，类型 {{ $labels.kind }}"
          action_zh: "需要逐条处理：select * from book.exception where state = 'open'。"

      - alert: TributaryRulesNotRolledOut
        expr: >-
          count by (region) (
            (tributary_hq_store_rules_version < on (instance) group_left () tributary_hq_rules_version)
            and (tributary_hq_store_up == 1)
          ) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} online stores of region {{ $labels.region }} still use old rules"
          action: >-
            Find them with tribctl store list (column RULES). If the new rules begin later, this is normal; otherwise
            restart trib-store there, and check the relay's alarms.
          summary_zh: "区域 {{ $labels.region }} 有 {{ $value }} 家在线门店仍在使用旧规则"
          action_zh: "用 tribctl store list 查看“规则版本”列。若新规则尚未到生效时间则属正常；否则重启该店的 trib-store，并检查中继告警。"

  - name: tributary-regions
    rules:
      - alert: TributaryRegionOffline
        expr: tributary_hq_region_up == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Region {{ $labels.region }} has no link to HQ"
          action: >-
            Check the region's network and trib-relay there (tribctl --relay URL doctor). Its stores can keep selling
            with the money that they hold.
          summary_zh: "区域 {{ $labels.region }} 与总部断开"
          action_zh: "检查该区域线路和 trib-relay（tribctl --relay URL doctor）。门店可用本店持有的余额继续交易。"

      - alert: TributaryRelayDown
        expr: up{job="tributary-relay"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The relay on {{ $labels.instance }} does not answer"
          action: >-
            Start it again and read its log (journalctl -u trib-relay). Until then each store's entries are only on its
            own disk.
          summary_zh: "区域中继（{{ $labels.instance }}）无响应"
          action_zh: "重新启动并查看日志（journalctl -u trib-relay）。恢复之前，各店流水只保存在本店的一块磁盘上。"

      - alert: TributaryRelayDiskFillsUp
        expr: tributary_relay_disk_free_bytes < 2e9
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The relay of region {{ $labels.region }} has {{ $value | humanize1024 }}B left on its disk"
          action: >-
            Free some disk space. When the disk is full, the relay accepts no more entries, and the stores must keep
            them.
          summary_zh: "区域 {{ $labels.region }} 的中继磁盘仅剩 {{ $value | humanize1024 }}B"
          action_zh: "尽快清理空间。磁盘写满后中继不再接收流水，只能由门店自己保存。"

      - alert: TributaryRelayClockOff
        expr: abs(tributary_hq_region_clock_offset_seconds) > 60
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            The clocks of HQ and of the relay of region {{ $labels.region }} differ by {{ $value | humanizeDuration }}
          action: >-
            Check that NTP runs on both machines. Beyond two minutes the region's stores no longer compare their clocks
            with the relay's, so a wrong clock in a store may go unnoticed.
          summary_zh: "总部与区域 {{ $labels.region }} 中继的时钟相差 {{ $value | humanizeDuration }}"
          action_zh: "确认两台机器的 NTP 正常。相差超过两分钟时，该区域门店不再与中继核对时间，门店时钟出错可能无人发现。"

      - alert: TributaryRelayAlarm
        expr: tributary_relay_alarms{kind!~"store_offline|hq_offline"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The relay of region {{ $labels.region }} reports the alarm {{ $labels.kind }}"
          action: >-
            tribctl --relay URL doctor shows the cause and what to do; the relay's log names the store (event=alarm).
          summary_zh: "区域 {{ $labels.region }} 的中继告警：{{ $labels.kind }}"
          action_zh: "用 tribctl --relay URL doctor 查看原因和处理办法；中继日志（event=alarm）中有涉及的门店。"

  - name: tributary-stores
    rules:
      - alert: TributaryStoreStopped
        expr: tributary_hq_store_trouble{why=~"disk_low|clock_untrusted|journal_rolled_back"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Store {{ $labels.store }} has stopped card sales: {{ $labels.why }}"
          action: >-
            disk_low: free some disk space on the host. clock_untrusted: correct its clock and check that NTP runs.
            journal_rolled_back: its disk was restored or copied; the store must be enrolled again, call HQ. Sales
            resume automatically once the cause is gone.
          summary_zh: "门店 {{ $labels.store }} 已暂停刷卡消费：{{ $labels.why }}"
          action_zh: >-
            disk_low：清理门店主机磁盘。clock_untrusted：校准时钟并确认 NTP
            运行。journal_rolled_back：磁盘被恢复或复制过，须联系总部重新入网。原因消除后会自动恢复交易。

      - alert: TributaryStoreOffline
        expr: tributary_hq_store_up == 0 and on (region) tributary_hq_region_up == 1
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "Store {{ $labels.store }} has been offline for more than two hours"
          action: >-
            Is it closed and switched off, or is its network down? It can keep selling with the money that it holds. Ask
            somebody to check its network and host.
          summary_zh: "门店 {{ $labels.store }} 离线超过两小时"
          action_zh: "确认是已打烊关机还是断网。门店可用本店持有的余额继续交易，请安排检查线路和主机。"

      - alert: TributaryStoreOfflineLong
        expr: time() - tributary_hq_store_last_seen_timestamp_seconds > 3 * 86400
        labels: {severity: critical}
        annotations:
          summary: "Store {{ $labels.store }} has been offline for {{ $value | humanizeDuration }}"
          action: "Its sales since then are only on its own disk. Get it online, for example with a phone's hotspot."
          summary_zh: "门店 {{ $labels.store }} 已离线 {{ $value | humanizeDuration }}"
          action_zh: "这段时间的流水只保存在门店自己的磁盘上。请尽快恢复联网，可临时使用手机热点。"

      - alert: TributaryStoreUnbookedGrows
        expr: tributary_hq_store_unbooked_entries > 1000 and tributary_hq_store_up == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Store {{ $labels.store }} is online, but {{ $value }} of its entries are not booked"
          action: >-
            If all stores of the region have this, check the relay and HQ; if only this one, check its network
            (tribctl --store URL doctor on the host).
          summary_zh: "门店 {{ $labels.store }} 在线，但有 {{ $value }} 条流水未入账"
          action_zh: "若整个区域都如此，检查中继和总部；若只有该店，检查其线路（在门店主机上运行 tribctl --store URL doctor）。"

      - alert: TributaryStoreDiskFillsUp
        expr: tributary_hq_store_disk_free_bytes < 500e6
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The host of store {{ $labels.store }} has {{ $value | humanize1024 }}B left on its disk"
          action: "Free some disk space: below 64 MiB (disk_reserve_mib) it stops card sales."
          summary_zh: "门店 {{ $labels.store }} 的主机磁盘仅剩 {{ $value | humanize1024 }}B"
          action_zh: "请清理空间：低于 64 MiB（disk_reserve_mib）时将暂停刷卡消费。"

      - alert: TributaryStoreDiskSlow
        expr: tributary_hq_store_commit_seconds > 0.5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The disk of store {{ $labels.store }} takes {{ $value | humanizeDuration }} to write a sale"
          action: >-
            Tills wait that long. Check for other programs that write to the disk, and for a failing disk or SD card
            (smartctl, dmesg).
          summary_zh: "门店 {{ $labels.store }} 的磁盘写入一笔交易需 {{ $value | humanizeDuration }}"
          action_zh: "收银台会相应等待。检查是否有其他程序大量写盘，或磁盘、SD 卡即将损坏（smartctl、dmesg）。"

      - alert: TributaryStoreClockOff
        expr: abs(tributary_hq_store_clock_offset_seconds) > 60
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clock of store {{ $labels.store }} is {{ $value | humanizeDuration }} off"
          action: >-
            Check that NTP runs on its host: if it is more than five minutes off, it stops card sales. If all stores of
            the region have this, the relay's clock is wrong.
          summary_zh: "门店 {{ $labels.store }} 的时钟偏差 {{ $value | humanizeDuration }}"
          action_zh: "确认门店主机的 NTP 正常：偏差超过五分钟将暂停刷卡消费。若整个区域都如此，则是中继的时钟有误。"

      - alert: TributaryStoreDisputes
        expr: tributary_hq_store_trouble{why!~"disk_low|clock_untrusted|journal_rolled_back"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Store {{ $labels.store }} reports {{ $labels.why }}"
          action: >-
            It got conflicting data from the relay or HQ, or none of its entries are being booked. It can keep selling.
            tribctl --store URL doctor on the host shows the cause and what to do.
          summary_zh: "门店 {{ $labels.store }} 报告 {{ $labels.why }}"
          action_zh: "门店对中继或总部的消息存疑，或迟迟收不到入账确认；交易不受影响。在门店主机上运行 tribctl --store URL doctor 查看原因和处理办法。"
