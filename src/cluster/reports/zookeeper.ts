/** What an agent publishes about its ZooKeeper server. Pure. */
import * as z from 'zod';
import { field } from '../../model/fields.ts';
import { declareReport } from '../../model/report.ts';
import { serviceReport } from '../../protocol/terms/service-report.ts';
export const zookeeperReport = declareReport('ZooKeeper', {
  version: serviceReport.fields.version,
  slot: field.number('the slot with which its data has run'),
  mode: field.text('leader, follower or standalone'),
  serving: field.boolean('the server says that it is in a quorum; absent until the agent has observed it'),
  epoch: field.number('the ZooKeeper epoch of the last leader that it followed or was'),
  synced: field.number('on a leader, the number of synced followers'),
  port: field.number('the client port'),
  follower_port: field.number('the port for followers, once it has a configuration'),
  election_port: field.number('the port for elections, once it has a configuration'),
  ensemble: field.text('the servers that it has loaded: `1=10.0.0.1 2=10.0.0.2`'),
  written: field.text('the slots in its configuration file: `1 2`'),
  late: field.flag('it accepts connections, and did not answer in time'),
  quorum: field.boolean('false if it says that it does not serve'),
});

export const zookeeperClientReport = declareReport(
  "A bookie, broker or proxy that uses its cluster's ZooKeeper",
  {
    zookeepers: z
      .array(z.string())
      .readonly()
      .describe('the addresses of the ZooKeeper servers that its running process surely knows'),
  },
);
