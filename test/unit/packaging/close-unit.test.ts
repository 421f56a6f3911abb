/** The closing unit as systemd reads it: what would keep it from starting while the machine shuts down. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { reloadFile } from '../../../src/daemon/systemd/ticks.ts';

const lines = (unit: string): readonly string[] =>
  readFileSync(`systemd/${unit}`, 'utf8')
    .split('\n')
    .filter((line) => /^\w+=/.test(line));
const numberOf = (key: string) => (unit: string) =>
  Number(
    lines(unit)
      .find((line) => line.startsWith(`${key}=`))
      ?.split('=')[1],
  );
const keys = (unit: string): readonly string[] => lines(unit).map((line) => line.split('=')[0] ?? '');

describe('hostkeel-close.service', () => {
  const unit = 'hostkeel-close.service';

  it('may be started during a shutdown: nothing in it contradicts a job that is queued then', () => {
    expect(lines(unit)).toContain('DefaultDependencies=no');
    // Each of these would pull a job in, or be stopped with what it names.
    const pulling = ['Conflicts', 'Requires', 'Requisite', 'BindsTo', 'PartOf', 'Wants', 'RequiresMountsFor'];
    expect(keys(unit).filter((key) => pulling.includes(key))).toEqual([]);
    // These bring such dependencies by themselves.
    const bringing = ['PrivateTmp', 'RuntimeDirectory', 'StateDirectory', 'Slice', 'StandardOutput', 'User'];
    expect(keys(unit).filter((key) => bringing.includes(key))).toEqual([]);
  });

  it.for(['ExecStop', 'ExecStopPost'])(
    "is started anew by the agent's %s=, which does not wait for it",
    (key) => {
      expect(lines('hostkeel.service')).toContain(
        `${key}=-/usr/bin/systemctl restart --no-block hostkeel-close.service`,
      );
    },
  );

  it("is started by a unit bound to the agent's, too, whose own settings are lost when it is masked while it runs", () => {
    expect(lines('hostkeel.service')).toContain(
      'Wants=network.target hostkeel-end.service hostkeel-image.service',
    );
    expect(lines('hostkeel-end.service')).toEqual([
      'Description=see to it that the server of this host is closed after the end of its agent',
      'BindsTo=hostkeel.service',
      'ReloadPropagatedFrom=hostkeel.service',
      'Before=hostkeel.service',
      'DefaultDependencies=no',
      'Type=oneshot',
      'RemainAfterExit=yes',
      'CPUWeight=5000',
      'Nice=-15',
      `ExecStart=-/bin/rm -f /run/hostkeel/${reloadFile}`,
      'ExecStart=-/usr/bin/systemctl start --no-block --job-mode=ignore-dependencies hostkeel.shutdown.service',
      `ExecReload=-/bin/touch /run/hostkeel/${reloadFile}`,
      `ExecStopPost=-/bin/sh -c '[ "$$(systemctl show -P LoadState hostkeel.service)" = loaded ] || exec systemctl restart --no-block hostkeel-close.service'`,
    ]);
  });
});

it('who closes a server gets the processor before its agent, that before the servers, and the image comes last', () => {
  const units = ['hostkeel-close.service', 'hostkeel.service', 'hostkeel-image.service'];
  const [closing = 0, agent = 0, image = 0] = units.map(numberOf('Nice'));
  expect(closing).toBeLessThan(agent);
  expect(agent).toBeLessThan(0);
  expect(image).toBeGreaterThan(0);
  // Where systemd divides by units, only weights count. A server has 100.
  const [first = 0, second = 0, last = 0] = units.map(numberOf('CPUWeight'));
  expect([first > second, second > 100, last < 100]).toEqual([true, true, true]);
});

it("the renewer has the agent's capabilities, without which it cannot read the agent's environment", () => {
  const [agent, renewer] = ['hostkeel.service', 'hostkeel.renew.service'].map((unit) =>
    lines(unit).filter((line) => line.startsWith('CapabilityBoundingSet=')),
  );
  expect(renewer).toEqual(agent);
});
