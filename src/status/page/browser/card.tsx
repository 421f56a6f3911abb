/** One member in the picture. */
import { showDuration } from '../../../lib/quantity.ts';
import type { OverviewMember } from '../../../model/overview.ts';
import type { Place } from './layout.ts';
import { Mark } from './mark.tsx';

interface CardProps {
  readonly place: Place;
  readonly source: OverviewMember | undefined;
  readonly stale: boolean;
  /** Where no lane shows it. */
  readonly withZone: boolean;
}

const Fact = ({ name, value }: { readonly name: string; readonly value: string | undefined }) =>
  value === undefined ? null : (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );

const lagOf = (lagSeconds: number): string => (lagSeconds === 0 ? '0s' : showDuration(lagSeconds * 1000));

export const Card = ({ place: { member, column, row }, source, stale, withZone }: CardProps) => {
  const { name, parts, state, lagSeconds, lease, note } = member;
  const health = stale ? 'unknown' : member.health;
  return (
    <article
      class={`card ${health}${member.primary === true ? ' primary' : ''}${row > 0 ? ' below' : ''}`}
      data-instance={member.instance}
      aria-label={name}
      style={{ '--column': column + 1, '--row': row + 2 }}
    >
      <div class="head">
        <h3>{name}</h3>
        {parts[0] !== undefined && (
          <span class="role">{member.formerPrimary ? 'former primary' : parts[0].role}</span>
        )}
      </div>
      <p class="state">
        <Mark of={health} />
        <b>{stale ? `was: ${state}` : state}</b>
        {lagSeconds !== undefined && <span class="lag">lag {lagOf(lagSeconds)}</span>}
        {lease !== undefined && <span class={`lease ${lease}`}>lease {lease}</span>}
      </p>
      {note !== undefined && <p class="note">{note}</p>}
      <dl>
        <Fact name="source" value={source?.name ?? member.follows} />
        <Fact name={member.self ? 'this host' : 'address'} value={member.address} />
        {withZone && <Fact name="zone" value={member.zone} />}
        {parts.map(({ service, role, version }, index) => {
          const labels = [index === 0 || role === service ? undefined : role, version].filter(Boolean);
          return <Fact key={service} name={service} value={labels.join(' ')} />;
        })}
      </dl>
    </article>
  );
};
