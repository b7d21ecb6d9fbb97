<?xml version="1.0" encoding="UTF-8"?>
<testsuite name="a &lt;run&gt;" tests="20" failures="2" errors="0">
  <testcase classname="a &lt;run&gt;" name="experiment"/>
  <testcase classname="a &lt;run&gt;" name="NoFork">
    <failure message="3: node-1 and node-2 have different blocks 7; node-1 and node-3 have different blocks 7; node-1 and node-4 have different blocks 7, allowed 0">3: node-1 and node-2 have different blocks 7; node-1 and node-3 have different blocks 7; node-1 and node-4 have different blocks 7, allowed 0
run it again: again</failure>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="NoDoubleSign">
    <failure message="4: key of node-1 at height 7; key of node-2 at height 7; key of node-3 at height 7, allowed 0">4: key of node-1 at height 7; key of node-2 at height 7; key of node-3 at height 7, allowed 0
run it again: again</failure>
  </testcase>
  <testcase classname="a &lt;run&gt;" name="MonotonicHeight"/>
  <testcase classname="a &lt;run&gt;" name="EqualStateRoot"/>
  <testcase classname="a &lt;run&gt;" name="CoinsConserved"/>
  <testcase classname="a &lt;run&gt;" name="OneWinner"/>
  <testcase classname="a &lt;run&gt;" name="InvalidRefused"/>
  <testcase classname="a &lt;run&gt;" name="LostTransactions"/>
  <testcase classname="a &lt;run&gt;" name="ValidAccepted"/>
  <testcase classname="a &lt;run&gt;" name="Progress during crash"/>
  <testcase classname="a &lt;run&gt;" name="NoProgress"/>
  <testcase classname="a &lt;run&gt;" name="BlockIntervalP99"/>
  <testcase classname="a &lt;run&gt;" name="CatchUp"/>
  <testcase classname="a &lt;run&gt;" name="ViewChange"/>
  <testcase classname="a &lt;run&gt;" name="FinalityP50"/>
  <testcase classname="a &lt;run&gt;" name="FinalityP99"/>
  <testcase classname="a &lt;run&gt;" name="Healed"/>
  <testcase classname="a &lt;run&gt;" name="AllMembersAnswer"/>
  <testcase classname="a &lt;run&gt;" name="NoCrash"/>
  <system-out>run it again: again</system-out>
</testsuite>
