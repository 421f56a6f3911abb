/** Who belongs to the cluster, as the cloud says it. */

/**
 * A lifecycle by meaning. `reserve` is a warm pool's instance; `unknown` is a state this version does
 * not know, and is never treated as gone.
 */
export type Lifecycle = 'joining' | 'active' | 'standby' | 'leaving' | 'reserve' | 'gone' | 'unknown';

export interface Member {
  readonly id: string;
  /** Private IPv4. Absent while the cloud has not given one. */
  readonly address?: string;
  readonly lifecycle: Lifecycle;
  /** The cloud's own words, for people: "Pending:Wait, running". */
  readonly because: string;
  readonly zone?: string;
  readonly tags: { readonly [key: string]: string };
  /**
   * Its machine does not run, by the cloud's own word: `terminated` for ever, `stopped` until somebody starts it. Absent
   * where it runs, ends just now, or nobody says. With `forgottenSince`, `terminated` is only concluded: nobody waits for such a
   * machine, and it may write.
   */
  readonly machine?: 'stopped' | 'terminated';
  /** The cloud lists it and says nothing of its machine, which is new or in a disrupted zone: address and tags are those of earlier lists. */
  readonly undescribed?: true;
  /** Set by the agent: the tags that it had before its group took them away, as it does from one that leaves. */
  readonly formerTags?: Member['tags'];
  /** It leaves, and the cloud waits for somebody's word before it takes the machine away. */
  readonly held?: true;
  /**
   * It begins to leave and runs on: a load balancer may send its last clients away for minutes before the cloud waits for somebody's
   * word, if it does at all.
   */
  readonly draining?: true;
  /** It is new, and the cloud waits for somebody's word before it counts it as in service. */
  readonly launching?: true;
  /**
   * Set by the agent, never by a cloud: when a complete reading first lacked this member, ms of the monotonic
   * clock. It stays listed as `unknown`, then as `gone` (docs/roles.md, members and voters).
   */
  readonly absentSince?: number;
  /** Set by the agent: since when each complete reading said that the cloud does not know it any more, ms likewise. */
  readonly forgottenSince?: number;
}

/** One complete reading of the group, sorted by id. */
export interface MemberList {
  readonly group: string;
  /** The unique part of the group's identity: a new group of the same name is another incarnation. */
  readonly incarnation: string;
  /** How many members the group wants (DesiredCapacity, or the number of static members). */
  readonly desired: number;
  readonly members: readonly Member[];
  /** Ids of earlier lists that the cloud was asked for and does not know. Absent: none. */
  readonly forgotten?: readonly string[];
  /** Such ids that are in the group no more, and for whose machines the cloud does not answer. Absent: none. */
  readonly unanswered?: readonly string[];
}

/** Who this host is. */
export interface Identity {
  readonly instance: string;
  readonly address: string;
  readonly hostname: string;
  readonly region?: string;
  readonly zone?: string;
  readonly group?: string;
  readonly tags: { readonly [key: string]: string };
}
