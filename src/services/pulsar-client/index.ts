/** Profile `pulsar-client`: no service; programs on the host find the brokers, and are let in. */
import type { Profile } from '../profile.ts';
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
  publish: () => ({}),
  check,
  needs: { secretKeys: () => ['pulsar-client'] },
};
