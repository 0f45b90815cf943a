"""Tests that a lab 4 node sends probes when its failure detector schedules them."""

from tests.kit.runtime.scenario_runs import events, run


def test_a_long_outage_does_not_delay_the_probes_of_another_node(tmp_path):
    status, output = run(
        tmp_path,
        """cluster program dynamo nodes 3 sync_ms 0 w 1
        crash 2
        put cart milk at 1
        wait 5500
        crash 3
        put cart eggs at 1
        wait 3000
        """,
    )
    assert status == 0, output
    put_us = events(tmp_path, "invoke")[-1]["t"]
    pings = [event for event in events(tmp_path, "send") if event["kind"] == "ping"]
    first_us = min(ping["t"] for ping in pings if ping["to"] == 3)
    assert first_us - put_us == 300_000
