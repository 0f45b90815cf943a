// crash_demonstrator.h: ends a failing run with the crash that exposes its bug
// (see CrashDemo in monitors/monitor.h).
//
// No messages are forged: all input comes from a client or the network, and
// every node runs the student's code. The simulated clock does not advance, and
// no random choices are made.
#pragma once

#include "simulator/engine/nodes.h"
#include "simulator/monitors/monitor.h"

namespace judge::engine
{

class CrashDemonstrator
{
  public:
    CrashDemonstrator(Setup &setup, const EventQueue &queue,
                      Observers &observers, FaultSchedule &faults,
                      Network &network, Clients &clients, Nodes &nodes)
        : setup_(setup), queue_(queue), observers_(observers), faults_(faults),
          network_(network), clients_(clients), nodes_(nodes)
    {
    }

    // Crashes and restarts the node that broke the rule, and updates `broken`
    // with the result. The run cannot continue afterwards. Does nothing unless
    // the run is traced.
    void Run(const CrashDemo &demo, MonitoredCluster &cluster,
             BrokenRule *broken);

  private:
    void SendInput(const CrashDemo &demo, BrokenRule *broken);
    // Returns whether to deliver a message while `node` is being examined.
    bool ShouldDeliver(const CrashDemo &demo, uint32_t node,
                       uint64_t number) const;

    Setup &setup_;
    const EventQueue &queue_;
    Observers &observers_;
    FaultSchedule &faults_;
    Network &network_;
    Clients &clients_;
    Nodes &nodes_;
};

} // namespace judge::engine
