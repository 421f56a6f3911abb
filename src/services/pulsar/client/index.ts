/** Profile `pulsar-client`: runs no service, but gives programs on the host the brokers' addresses and a token. */

import type { Profile } from '../../../engine/profile/profile.ts';
import { lastKnown } from '../../../model/reading.ts';
import { clientReport } from '../reports.ts';
import { writtenIn } from './brokers.ts';
import { check } from './check.ts';
import { desired, render } from './desired.ts';
import { type Observed, observe } from './observe.ts';
import { type ClientOptions, optionsSchema, problemsOf } from './options.ts';

export const pulsarClientProfile: Profile<ClientOptions, Observed> = {
  name: 'pulsar-client',
  summary: "no service: Pulsar's clients on the host know where the brokers are, and have their token",
  options: optionsSchema,
  validate: problemsOf,
  render,
  observe,
  desired,
  publish: (_input, { conf }) => clientReport.write({ brokers: writtenIn(lastKnown(conf)?.value).length }),
  check,
  needs: { secretKeys: () => ['pulsar-client'] },
};
