/** The units that tests use keep the contract of systemd. */
import { FakeClock } from '../../support/fakes/clock.ts';
import { FakeUnits } from '../../support/fakes/units.ts';
import { onlySystemd } from './only-systemd.ts';
import { unitNames, unitsContract } from './suite.ts';

unitsContract('in memory', async () => {
  const units = new FakeUnits(new FakeClock());
  const { well, fails, hangs, dies, masked } = unitNames;
  for (const name of [well, fails, hangs, dies, masked]) units.put(name);
  units.runs(hangs, { start: ['/bin/sleep 1000'], stopPost: ['/bin/echo it has ended'] });
  units.behave(fails, 'fails').behave(hangs, 'hangs').behave(dies, 'dies-at-reload');
  return units.put(masked, { load: 'masked' });
}, [onlySystemd]);
