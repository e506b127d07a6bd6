<?xml version="1.0" encoding="UTF-8"?>
<!-- An invented workshop. mill-day.shdr is a shift of its mill. -->
<MTConnectDevices xmlns="urn:mtconnect.org:MTConnectDevices:1.3">
  <Header creationTime="2026-11-23T05:00:00Z" sender="workshop" instanceId="1" version="1.3" bufferSize="16384"
          assetBufferSize="1024" assetCount="0"/>
  <Devices>
    <!-- The tilting axis has a load too, and comes before the spindle. -->
    <Device id="m" name="mill" uuid="mill-1">
      <Description manufacturer="Example Machines" model="V5"/>
      <DataItems>
        <DataItem id="m-avail" name="avail" type="AVAILABILITY" category="EVENT"/>
        <DataItem id="m-estop" name="estop" type="EMERGENCY_STOP" category="EVENT"/>
      </DataItems>
      <Components>
        <Axes id="m-axes">
          <Components>
            <Rotary id="m-b" name="B">
              <DataItems><DataItem id="m-b-load" name="tilt_load" type="LOAD" category="SAMPLE" units="PERCENT"/></DataItems>
            </Rotary>
            <Rotary id="m-c" name="C">
              <DataItems>
                <DataItem id="m-c-speed" name="speed" type="ROTARY_VELOCITY" category="SAMPLE" units="REVOLUTION/MINUTE"/>
                <DataItem id="m-c-load" name="spindle_load" type="LOAD" category="SAMPLE" units="PERCENT"/>
              </DataItems>
            </Rotary>
          </Components>
        </Axes>
        <Controller id="m-controller" name="controller">
          <Components>
            <Path id="m-path" name="path">
              <DataItems>
                <DataItem id="m-system" name="system" type="SYSTEM" category="CONDITION"/>
                <DataItem id="m-mode" name="mode" type="CONTROLLER_MODE" category="EVENT"/>
                <DataItem id="m-execution" name="execution" type="EXECUTION" category="EVENT"/>
                <DataItem id="m-program" name="program" type="PROGRAM" category="EVENT"/>
                <DataItem id="m-parts" name="parts" type="PART_COUNT" category="EVENT"/>
                <DataItem id="m-feed" name="feed" type="PATH_FEEDRATE" category="SAMPLE" units="MILLIMETER/SECOND"/>
              </DataItems>
            </Path>
          </Components>
        </Controller>
      </Components>
    </Device>
    <!-- The spindle is recognised by its name. Rejected parts and the control voltage come before the items that count. -->
    <Device id="t" name="turning" uuid="turning-1">
      <Components>
        <Axes id="t-axes">
          <Components>
            <Linear id="t-x" name="X">
              <DataItems>
                <DataItem id="t-x-load" type="LOAD" category="SAMPLE" units="PERCENT"/>
                <DataItem id="t-x-travel" type="POSITION" category="CONDITION"/>
              </DataItems>
            </Linear>
            <Rotary id="t-s" name="S1">
              <DataItems>
                <DataItem id="t-s-overload" type="LOAD" category="CONDITION"/>
                <DataItem id="t-s-load" type="LOAD" category="SAMPLE" units="PERCENT"/>
              </DataItems>
            </Rotary>
          </Components>
        </Axes>
        <Controller id="t-controller">
          <DataItems>
            <DataItem id="t-execution" type="EXECUTION" category="EVENT"/>
            <DataItem id="t-bad" type="PART_COUNT" subType="BAD" category="EVENT"/>
            <DataItem id="t-good" type="PART_COUNT" subType="GOOD" category="EVENT"/>
          </DataItems>
        </Controller>
        <Systems id="t-systems">
          <Components>
            <Electric id="t-electric">
              <DataItems>
                <DataItem id="t-control" type="POWER_STATE" subType="CONTROL" category="EVENT"/>
                <DataItem id="t-line" type="POWER_STATE" subType="LINE" category="EVENT"/>
              </DataItems>
            </Electric>
          </Components>
        </Systems>
      </Components>
    </Device>
    <!-- No execution state. -->
    <Device id="s" name="saw" uuid="saw-1">
      <DataItems>
        <DataItem id="s-avail" name="avail" type="AVAILABILITY" category="EVENT"/>
        <DataItem id="s-note" type="MESSAGE" category="EVENT"/>
      </DataItems>
    </Device>
  </Devices>
</MTConnectDevices>
