/** The files of one host of three, byte by byte, secrets by name: a change of them is a change for every cluster. */
import { describe, expect, it } from 'vitest';
import { describeText } from '../../src/model/secret.ts';
import { facts, input, nothingSeen } from '../support/membership/orchestrator.ts';
import { stage } from '../support/membership/orchestrator-stage.ts';

const textOf = (path: string, given: object = {}): string => {
  const file = stage(facts(), nothingSeen, input(given)).wants.find(
    (w) => w.kind === 'file' && w.path === path,
  );
  return file?.kind === 'file' ? describeText(file.content) : `${path} is not wanted`;
};

describe('the files of Orchestrator', () => {
  it.each([
    ['/etc/orchestrator.conf.json', 'orchestrator.conf.golden.json'],
    ['/usr/local/orchestrator/conf/orchestrator.conf.json', 'orchestrator-private.conf.golden.json'],
    ['/etc/orchestrator-topology.cnf', 'orchestrator-topology.golden.cnf'],
    ['/etc/systemd/system/orchestrator.service.d/hostkeel.conf', 'orchestrator-drop-in.golden.conf'],
  ])('%s is as in the golden files', async (path, golden) => {
    await expect(textOf(path)).toMatchFileSnapshot(golden);
  });

  it('need no restart after an upgrade from release 0.2.0', () => {
    const unit = stage(facts(), nothingSeen, input({})).wants.find(({ kind }) => kind === 'unit');
    // With another fingerprint, an upgrade of the agent restarts every Orchestrator. CHANGELOG.md must say so then.
    expect(unit).toMatchObject({ cold: 'dc5ed31fc622201f' });
  });
});
