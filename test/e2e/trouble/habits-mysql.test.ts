/** MySQL's client with VERIFY_IDENTITY, through any member's router. */

import { agentYaml, hurried, withoutOrchestrator } from '../../../lab/cluster/cluster.ts';
import { mysqlImageWith } from '../../../lab/cluster/images.ts';
import { application, beginJourney, configure, endJourney, form } from '../../support/journey/database.ts';
import { byAddress, verifiesEveryRouter } from '../../support/journey/habits.ts';

const options =
  '    options:\n      databases: [shop]\n      users: { app: { database: shop, url_variable: APP_URL } }\n';
const yaml = hurried(
  `${withoutOrchestrator(agentYaml.replace('profile: mysql\n', `$&${options}`))}  router: { profile: router }\n${application('mysql')}`,
);
const image = () => mysqlImageWith(['haproxy']);

const step = beginJourney({ name: 'habits-mysql', server: 'mysql', yaml, image });

step('three blank hosts form a cluster', form);

step('a client verifies every router by name', () => verifiesEveryRouter('mysql'));

step('with router_addresses it verifies them by address', async () => {
  await configure('routers', { services: { mysql: { options: { tls: { router_addresses: true } } } } });
  await verifiesEveryRouter('mysql', byAddress);
});

endJourney();
