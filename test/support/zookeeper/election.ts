/**
 * How servers find a leader, as far as it depends on whom each of them knows: by the rules of ZooKeeper's FastLeaderElection. Writes
 * are numbered; whoever leads must have each that was ever acknowledged.
 */

/** One server, with the ensemble that it read at its start. */
export interface Server {
  readonly slot: number;
  readonly address: string;
  /** Slot → address. */
  readonly peers: ReadonlyMap<number, string>;
  /** The last write that it has; undefined on blank data, which has no vote. */
  log: number | undefined;
  /** Whom it follows: itself where it leads, nobody while it looks for a leader. */
  leader: Server | undefined;
}

const quorumOf = ({ peers }: Server): number => Math.floor(peers.size / 2) + 1;
const knows = (one: Server, other: Server): boolean => one.peers.get(other.slot) === other.address;
/** One of the two has to find the other. Who is not of its ensemble has no say. */
const hears = (one: Server, other: Server): boolean =>
  one.peers.has(other.slot) && (knows(one, other) || knows(other, one));
/** Blank data is behind everything. */
const isBetter = (one: Server, than: Server): boolean =>
  one.log === than.log ? one.slot > than.slot : (one.log ?? -1) > (than.log ?? -1);

export class Election {
  /** The last write that a client was told of. */
  acknowledged = 0;

  /** Of those that run: what follows from who came and went. */
  settle(running: readonly Server[]): void {
    for (const leader of running.filter((s) => s.leader === s)) {
      const followers = running.filter((s) => s.leader === leader && leader.peers.has(s.slot));
      if (followers.length < quorumOf(leader)) leader.leader = undefined;
    }
    for (const server of running)
      if (server.leader?.leader !== server.leader || !running.includes(server.leader as Server))
        server.leader = undefined;
    this.#join(running);
    this.#elect(running.filter((s) => s.leader === undefined && s.log !== undefined));
    this.#join(running);
  }

  /** Who looks for a leader takes one only when a majority of those that it knows follow it. */
  #join(running: readonly Server[]): void {
    const leaders = running.filter((s) => s.leader === s);
    if (leaders.length > 1) throw new Error(`servers ${leaders.map((s) => s.slot)} lead at once`);
    const [leader] = leaders;
    if (leader === undefined) return;
    for (let isNew = true; isNew;) {
      isNew = false;
      for (const server of running.filter((s) => s.leader === undefined && knows(s, leader))) {
        const following = running.filter((s) => s.leader === leader && hears(server, s));
        if (following.length < quorumOf(server)) continue;
        server.leader = leader;
        server.log = leader.log;
        isNew = true;
      }
    }
  }

  /** Each votes for the best that it has heard of. */
  #elect(looking: readonly Server[]): void {
    const votes = new Map(looking.map((s) => [s, s]));
    const voteOf = (server: Server): Server => votes.get(server) ?? server;
    const heardBy = (server: Server) => looking.filter((s) => s === server || hears(server, s));
    for (let isNew = true; isNew;) {
      isNew = false;
      for (const server of looking) {
        const heard = heardBy(server).map(voteOf);
        const best = heard.filter((s) => server.peers.has(s.slot)).find((s) => isBetter(s, voteOf(server)));
        if (best === undefined) continue;
        votes.set(server, best);
        isNew = true;
      }
    }
    const isDecided = (server: Server): boolean =>
      heardBy(server).filter((s) => voteOf(s) === voteOf(server)).length >= quorumOf(server);
    for (const leader of looking.filter((s) => voteOf(s) === s && isDecided(s))) {
      const followers = looking.filter((s) => voteOf(s) === leader && isDecided(s) && knows(s, leader));
      if (followers.filter((s) => leader.peers.has(s.slot)).length < quorumOf(leader)) continue;
      if ((leader.log ?? 0) < this.acknowledged)
        throw new Error(`server ${leader.slot} leads without write ${this.acknowledged}`);
      for (const server of followers) {
        server.leader = leader;
        server.log = leader.log;
      }
    }
  }

  /** A client writes. With `late` it is acknowledged when only a majority has it, which differs with that number. */
  write(running: readonly Server[], late?: number): void {
    const leader = running.find((s) => s.leader === s);
    if (leader === undefined) return;
    const followers = running.filter((s) => s.leader === leader);
    for (const server of followers) server.log = this.acknowledged + (late === undefined ? 1 : 0);
    this.acknowledged += 1;
    if (late === undefined) return;
    const voters = followers.filter((s) => s !== leader && leader.peers.has(s.slot));
    const turned = voters.map((_, i) => voters[(i + late) % voters.length] ?? leader);
    for (const server of [leader, ...turned].slice(0, quorumOf(leader))) server.log = this.acknowledged;
  }
}
