/** Where a service's unit and what belongs to it are, by the service's name. */

export interface UnitPlaces {
  readonly unitName: string;
  readonly unitPath: string;
  readonly environmentPath: string;
  /** Below /var/log, made by systemd. */
  readonly logDirectory: string;
}

export const unitPlaces = (name: string): UnitPlaces => ({
  unitName: `hostkeel-${name}.service`,
  unitPath: `/etc/systemd/system/hostkeel-${name}.service`,
  environmentPath: `/etc/default/hostkeel-${name}`,
  logDirectory: `hostkeel-${name}`,
});
