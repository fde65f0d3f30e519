# Alert rules for gyre check --follow --listen.
groups:
  - name: gyre
    rules:
      - alert: TerminatorsOscillate
        expr: gyre_terminators_oscillating > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} terminators are created and deleted over and over"
          description: "gyre check says which, since when and by whom. See docs/openziti/symptoms.md for what helps."
      - alert: TerminatorsMissing
        expr: gyre_terminators_missing > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} terminators are missing"
          description: "gyre check says which, since when, the likely cause and what helps."
      - alert: ZitiEventLogIsUnread
        expr: gyre_log_unread_files > 0 or increase(gyre_log_unread_lines_total[1h]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "gyre check cannot read a part of the event log, so it may miss a problem"
          description: "Its own log names the file, the line and the reason."
      - alert: ZitiEventLogIsSilent
        # A follower writes little. Only if all controllers are silent, something is wrong.
        expr: time() - max(gyre_log_newest_event_timestamp_seconds) > 3600
        for: 5m
        labels:
          severity: info
        annotations:
          summary: "No controller has written an event for an hour, so gyre check sees nothing"
