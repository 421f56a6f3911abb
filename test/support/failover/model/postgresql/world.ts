/** The world of commits with PostgreSQL's servers. Its agents run the real driver, from the observation to the steps. */

import type { Want } from '../../../../../src/model/want.ts';
import type { RoleInput } from '../../../../../src/protocol/terms/types.ts';
import { unattachedNote } from '../../../../../src/services/common/replication/notes.ts';
import type { ServerState } from '../../../../../src/services/postgresql/cluster/observed.ts';
import { withTag } from '../../../../../src/services/postgresql/cluster/position.ts';
import { presentOf } from '../../../../../src/services/postgresql/cluster/present.ts';
import { serverOf } from '../../../builders/mysql.ts';
import { commit } from '../commits/traffic.ts';
import { CommitWorld, commitRules, type Setting } from '../commits/world.ts';
import { startServer } from '../host.ts';
import { lookOf } from '../look.ts';
import { act, publish, wantsOf } from './act.ts';
import { passOf, service } from './look.ts';
import { append, fork, type Node, type Postgres, reload, replay, shutDown, stream } from './server.ts';

/** Breaks a rule, by what the agents are shown or by how a server starts. */
export interface Flaw {
  readonly server?: (state: ServerState) => ServerState;
  readonly start?: (node: Node) => void;
  readonly shutdown?: Postgres['shutdown'];
}

const firstRecords = [{ timeline: 1 }, { timeline: 2 }];

const makePostgres = (id: string, isPrimary: boolean): Postgres => ({
  wal: [...firstRecords],
  replayed: 2,
  roleText: '',
  loaded: '',
  boot: 0,
  isUnpromoted: !isPrimary,
  histories: new Map([[2, `${withTag('', 's1')}1\t0/1\tpromoted\n`]]),
  member: { v: 1, cluster: 'orders', incarnation: 'inc-1', server: serverOf(id), phase: 'member' },
  notes: isPrimary ? { [unattachedNote(service).key]: { epoch: 1, incarnation: 'inc-1' } } : {},
});

export class PostgresqlWorld extends CommitWorld {
  readonly nodes: readonly Node[];
  flaw: Flaw = {};
  /** To trace a history. */
  onWants: ((node: Node, wants: readonly Want[]) => void) | undefined;

  constructor(setting: Setting) {
    super({ ...setting, elects: 'first' }, commitRules, { baseGtid: '1:0/1' });
    this.nodes = this.members.map((member) =>
      Object.assign(member, { pg: makePostgres(member.id, member.index === 0) }),
    );
    for (const node of this.nodes) {
      // Tags are made of the starts' names, so these differ between hosts.
      node.server.start += node.index * 1_000;
      const seen = lookOf(this, node);
      publish(node, seen, passOf(this, node, seen));
    }
    // The agents set up the quorum, the streams and the witnesses.
    for (let round = 0; round < 3; round += 1) for (const node of this.nodes) this.look(node).act();
  }

  override roleOf(node: Node): RoleInput | undefined {
    const { input, facts, observed } = passOf(this, node, lookOf(this, node));
    const present = presentOf(input, facts, observed);
    return typeof present === 'string' ? undefined : present.role;
  }

  override refusalsOf(node: Node): readonly string[] {
    return wantsOf(passOf(this, node, lookOf(this, node)))
      .wants.flatMap((want) => (want.kind === 'refuse' ? [want.because] : []))
      .map((because) => (because.includes('cannot replicate') ? `${node.id} is errant` : because));
  }

  override opened(node: Node, epoch: number): void {
    if (node.db.epoch === undefined) fork(node);
    super.opened(node, epoch);
  }

  override closed(node: Node): void {
    shutDown(this, node, true);
  }

  /** It answers only once it has replayed its WAL. */
  protected override start(node: Node): void {
    const { pg, db } = node;
    if (pg.order !== undefined || this.now < (pg.recovery?.until ?? 0)) return;
    pg.recovery = undefined;
    startServer(node, this.now, false);
    this.flaw.start?.(node);
    Object.assign(db, { epoch: undefined, waiting: [], connection: undefined, lockedUntil: 0 });
    pg.isUnpromoted = true;
    replay(node);
    reload(this, node);
  }

  protected override work(node: Node): void {
    const { pg, db, server } = node;
    if (pg.boot !== db.boot) Object.assign(pg, { boot: db.boot, roleText: '', shutdown: undefined });
    if (node.powered && !server.up && pg.recovery !== undefined) this.start(node);
    if (!node.powered || !server.up) return;
    commit(this, node, (row) => append(node, { row }));
    stream(this, node);
    if (this.now >= db.lockedUntil && this.chance.happens(node.applies)) replay(node);
  }

  protected override look(node: Node) {
    const input = lookOf(this, node);
    const pass = passOf(this, node, input);
    return { input, act: () => act(this, node, input, pass) };
  }
}
