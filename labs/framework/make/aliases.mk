# The former names of targets.

$(hunts:%=find-%): find-%: search-%

ifneq ($(PROJECT),)
.PHONY: thorough fresh chaos soak test-cluster
thorough: test-more
fresh: test-install
test-cluster: test-runtime
chaos: break-nodes
soak: PROGRAM := dynamo
soak: MINUTES ?= 60
soak: break-nodes

.PHONY: sla bench-ways handoff-lab4 $(labs:%=flakes-%) $(stressed:%=swarm-%)
sla: bench-outage
bench-ways: bench-routing
handoff-lab4: bench-handoff
$(labs:%=flakes-%): flakes-%: repeat-%
$(stressed:%=swarm-%): swarm-%: stress-%
endif
