/** A collector over fakes: three members listed, one peer up, a secret, an empty store. */

import { Collector, type CollectPorts } from '../../../src/engine/facts/collect.ts';
import { type AgentState, emptyState } from '../../../src/model/state.ts';
import { RenewalsGranted } from '../../../src/protocol/lease/renewals-granted.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { agentConfig } from '../builders/daemon.ts';
import { facts } from '../builders/mysql.ts';
import { FakeClock } from './clock.ts';
import { FakeCloud, fakeIdentity, fakeMember } from './cloud.ts';
import { FakeFiles } from './files.ts';
import { FakeHttp } from './http.ts';
import { FakeLines } from './lines.ts';
import { FakeSql } from './machine.ts';
import { FakePeers, fakeStatus } from './peers.ts';
import { noProcesses } from './processes.ts';
import { FakeRoles } from './roles.ts';
import { FakeSecrets } from './secrets.ts';
import { FakeUnits } from './units.ts';

export const collecting = (state: AgentState = emptyState) => {
  const clock = new FakeClock();
  const cloud = new FakeCloud({
    identity: fakeIdentity('i-a', '10.0.0.1', 'orders'),
    list: {
      group: 'orders',
      incarnation: 'first',
      desired: 3,
      members: [fakeMember('i-a', '10.0.0.1'), fakeMember('i-b', '10.0.0.2'), fakeMember('i-c', '10.0.0.3')],
    },
  });
  const secrets = new FakeSecrets();
  secrets.put('{"peer":"a long one"}');
  const peers = new FakePeers();
  peers.up.set('10.0.0.2', fakeStatus('i-b', '10.0.0.2'));
  const roles = new FakeRoles();
  const stores: string[] = [];
  const ports: CollectPorts = {
    clock,
    machine: { facts: async () => facts().host },
    cloud,
    secrets,
    store: (incarnation) => {
      stores.push(incarnation);
      return roles;
    },
    decode: decodeRecord,
    peers,
    proofs: new RenewalsGranted(clock.now().mono),
    service: {
      files: new FakeFiles(clock),
      units: new FakeUnits(clock),
      processes: noProcesses,
      sql: new FakeSql(),
      http: new FakeHttp(),
      lines: new FakeLines(),
    },
  };
  const collector = new Collector(ports, agentConfig(), state);
  return { clock, cloud, secrets, peers, roles, stores, ports, collector };
};

export type Collecting = ReturnType<typeof collecting>;
