# Waits until the latency is normal, and measures twice more.
steps:
  - id: well
    title: Wait for normal latency
    wait: vault.latency
    until: result.cause == "healthy"
    progress:
      - { when: result.cause == cause && cause != "unknown", say: Still slow. }
      - else: ${result.finding}
    timeout: 5m
  - { id: stays_well, title: Measure a second time, check: vault.latency }
  - { id: still_well, title: Measure a third time, check: vault.latency }
