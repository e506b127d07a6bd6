<?xml version="1.0" encoding="UTF-8"?>
<!-- A two-path lathe whose bar feeder and coolant system come before its controller. -->
<MTConnectDevices xmlns="urn:mtconnect.org:MTConnectDevices:2.5">
  <Header creationTime="2027-01-04T08:00:00Z" sender="lathe" instanceId="7" version="2.5.0.0" bufferSize="131072"
          assetBufferSize="1024" assetCount="0" deviceModelChangeTime="2027-01-04T08:00:00Z"/>
  <Devices>
    <Agent id="agent" name="Agent" uuid="agent-1">
      <DataItems><DataItem id="agent-avail" type="AVAILABILITY" category="EVENT"/></DataItems>
    </Agent>
    <Device id="d" name="lathe" uuid="lathe-1">
      <DataItems><DataItem id="avail" type="AVAILABILITY" category="EVENT"/></DataItems>
      <Components>
        <Auxiliaries id="aux">
          <Components>
            <BarFeeder id="feeder">
              <DataItems>
                <DataItem id="feeder-run" type="EXECUTION" category="EVENT"/>
                <DataItem id="feeder-stop" type="EMERGENCY_STOP" category="EVENT"/>
                <DataItem id="bars" type="PART_COUNT" category="EVENT"/>
              </DataItems>
            </BarFeeder>
          </Components>
        </Auxiliaries>
        <Systems id="systems">
          <Components>
            <Coolant id="coolant">
              <DataItems><DataItem id="pump" type="POWER_STATE" category="EVENT"/></DataItems>
            </Coolant>
            <Electric id="electric">
              <DataItems>
                <DataItem id="watts" type="WATTAGE" category="SAMPLE" units="WATT" representation="TIME_SERIES" sampleRate="10"/>
              </DataItems>
            </Electric>
          </Components>
        </Systems>
        <Controller id="controller">
          <DataItems>
            <DataItem id="alarm" type="SYSTEM" category="CONDITION"/>
            <DataItem id="note" type="MESSAGE" category="EVENT"/>
          </DataItems>
          <Components>
            <Path id="path-1">
              <DataItems>
                <DataItem id="run" type="EXECUTION" category="EVENT"/>
                <DataItem id="mode" type="CONTROLLER_MODE" category="EVENT"/>
                <DataItem id="parts" type="PART_COUNT" category="EVENT"/>
              </DataItems>
            </Path>
            <Path id="path-2">
              <DataItems>
                <DataItem id="run2" type="EXECUTION" category="EVENT"/>
                <DataItem id="mode2" type="CONTROLLER_MODE" category="EVENT"/>
              </DataItems>
            </Path>
          </Components>
        </Controller>
      </Components>
    </Device>
  </Devices>
</MTConnectDevices>
