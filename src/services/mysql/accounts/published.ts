/** What a member tells the others about its logins. The primary changes the accounts by it. Pure. */

import * as z from 'zod';
import type { Facts } from '../../../model/facts.ts';
import { field } from '../../../model/fields.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { declareReport } from '../../../model/report.ts';
import { factsOf, isAdopted } from '../../../protocol/terms/origin.ts';
import { serviceReport } from '../../../protocol/terms/service-report.ts';
import { publishArbiterRight } from '../contents/arbiter-right.ts';
import { dialects } from '../dialect/index.ts';
import { followingNote } from '../notes.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { tlsModeOf } from '../tls/mode.ts';
import { requirementOn, requirements, weakest } from './requirement.ts';
import { accountsIn, loginTag, outdatedAccounts, plainRules } from './wanted.ts';

export const loginsReport = declareReport("A MySQL or MariaDB server's logins", {
  logins: z
    .object({
      allows: z
        .enum(requirements)
        .describe('a stricter requirement would lock this member out, or go against its configuration'),
      users: z
        .array(z.string())
        .optional()
        .describe('the user names in its secret and its replication; absent while one is unknown'),
      switches: field.boolean("its replication has yet to be given the secret's login"),
    })
    .describe('the primary changes the accounts by this'),
});

export const clientLoginsReport = declareReport('Another service that logs in to MySQL or MariaDB', {
  logins: z
    .object({ presents: z.enum(requirements), current: z.boolean() })
    .describe("the requirement that it meets, and whether it has the secret's logins"),
});

const loginsOf = ({ service, options }: Input, observed: Observed, facts: Facts): Published => {
  const record = lastKnown(facts.roles)?.value;
  const isOff = tlsModeOf(options, record) === 'off';
  // An outsider may use the accounts of a cluster that began without TLS, and nobody has asked to lock it out.
  const beganPlain =
    record !== undefined && record.writers.length > 0 && (isAdopted(record) || !factsOf(record).hadTls);
  const isOpen = options.tls === undefined && beganPlain;
  // A new host begins to verify when it hears from the others. Until then it must not lower the requirement.
  const isStarting = observed.clientMeets === 'none' && lastKnown(observed.server)?.value.networking !== true;
  const meets = isStarting ? undefined : observed.clientMeets;
  const allows = isOff
    ? 'none'
    : weakest([options.accounts_require ?? (isOpen ? 'none' : 'x509'), meets ?? 'x509']);
  const bundle = lastKnown(facts.secrets)?.value;
  if (bundle === undefined || observed.server.kind === 'unknown')
    return loginsReport.write({ logins: { allows, switches: false } });
  const server = observed.server.value;
  const { replication } = server;
  const credential = bundle.credentials['replication'];
  const handed = followingNote(service).read(facts.state).credential;
  const switches =
    replication !== undefined &&
    credential !== undefined &&
    handed !== undefined &&
    handed !== loginTag(credential);
  const users = [
    ...accountsIn(bundle).map(({ username }) => username),
    ...(replication ? [replication.user] : []),
  ];
  const rules = { ...plainRules, requires: requirementOn(server) };
  const isPending =
    switches || outdatedAccounts(dialects[observed.dialect], server, bundle, rules).length > 0;
  return {
    ...loginsReport.write({ logins: { allows, users: [...new Set(users)], switches } }),
    ...(isPending && serviceReport.write({ keysPending: true })),
  };
};

export const publishLogins = (input: Input, observed: Observed, facts: Facts): Published => ({
  ...loginsOf(input, observed, facts),
  ...publishArbiterRight(input.service, facts, observed),
});
