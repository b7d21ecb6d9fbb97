<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="a &lt;run&gt;" tests="23" failures="2" errors="0" time="29.100" timestamp="2026-01-01T00:00:00">
  <testcase classname="a &lt;run&gt;" name="experiment" time="29.100">
    <system-out>Failed
step      result  payments  finality p50  finality p99  final/s  blocks  interval p50  interval p99
baseline  -       2         1s            1s            1        2       1s            1s
crash     Pass    10        1s            1s            0.5      20      1s            1s
load: 14 offered = 12 final + 1 superseded + 1 invalid
finality of final payments, halts included: p50 1s, p99 1s, max 1s
step crash: process Kill at node-2: proved
  members that answer: 1 of 1 before, 0 of 1 during, 1 of 1 after</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="NoFork" time="0.000">
    <failure message="3: node-1 and node-2 have different blocks 7; node-1 and node-3 have different blocks 7; node-1 and node-4 have different blocks 7, allowed 0">3: node-1 and node-2 have different blocks 7; node-1 and node-3 have different blocks 7; node-1 and node-4 have different blocks 7, allowed 0
run it again: again</failure>
    <system-out>observed 3: node-1 and node-2 have different blocks 7; node-1 and node-3 have different blocks 7; node-1 and node-4 have different blocks 7, allowed 0; samples: 120</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="NoDoubleSign" time="0.000">
    <failure message="4: key of node-1 at height 7; key of node-2 at height 7; key of node-3 at height 7 and 1 more, allowed 0">4: key of node-1 at height 7; key of node-2 at height 7; key of node-3 at height 7 and 1 more, allowed 0
run it again: again</failure>
    <system-out>observed 4: key of node-1 at height 7; key of node-2 at height 7; key of node-3 at height 7 and 1 more, allowed 0; samples: 120</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="MonotonicHeight" time="0.000">
    <system-out>observed 0, allowed 0; samples: 100</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="EqualStateRoot" time="0.000">
    <system-out>observed 0, allowed 0; samples: 4</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="CoinsConserved" time="0.000">
    <system-out>observed 0, allowed 0; samples: 4</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="OneWinner" time="0.000">
    <system-out>observed 0, allowed 0; samples: 2</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="InvalidRefused" time="0.000">
    <system-out>observed 0, allowed 0; samples: 1</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="LostTransactions" time="0.000">
    <system-out>observed 0, allowed 0; samples: 13</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="ValidAccepted" time="0.000">
    <system-out>observed 0, allowed 0; samples: 13</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="Progress during crash" time="0.000">
    <system-out>observed 20 blocks, allowed 1 block or more; samples: 1</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="BlockIntervalP99 during crash" time="0.000">
    <system-out>observed 1s (baseline 1s), allowed 2s; samples: 20</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="FinalityP50 during crash" time="0.000">
    <system-out>observed 1s (baseline 1s), allowed 2s; samples: 10</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="FinalityP99 during crash" time="0.000">
    <system-out>observed 1s (baseline 1s), allowed 3s; samples: 10</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="NoProgress" time="0.000">
    <system-out>observed 1s, allowed 15s; samples: 30</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="CatchUp" time="0.000">
    <system-out>observed 4050ms, allowed 1m; samples: 4</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="ViewChange" time="0.000">
    <system-out>observed 300ms (if all links have the measured delay, replacing a killed leader takes at least 250ms, and a silent leader 750ms), allowed 1s; samples: 1</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="BlockIntervalP99" time="0.000">
    <system-out>observed 1s, allowed 2s; samples: 30</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="FinalityP50" time="0.000">
    <system-out>observed 1s, allowed 2s; samples: 12</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="FinalityP99" time="0.000">
    <system-out>observed 1s, allowed 3s; samples: 12</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="Healed" time="0.000">
    <system-out>observed 0, allowed 0; samples: 1</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="AllMembersAnswer" time="0.000">
    <system-out>observed 0, allowed 0; samples: 4</system-out>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="NoCrash" time="0.000">
    <system-out>observed 0, allowed 0; samples: 4</system-out>
  </testcase>
  <system-out>run it again: again</system-out>
</testsuite>
