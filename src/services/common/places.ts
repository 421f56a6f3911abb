/** The name of a service's systemd unit and the paths of its files, derived from the service's name. */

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
