/** EC2 and Auto Scaling as the examples need them: moto, and the actions that it lacks. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type Server } from 'node:http';
import { text } from 'node:stream/consumers';
import { xmlLists } from '../../../lab/aws/front-door/lists.ts';
import { escapeText } from '../../../lab/aws/front-door/xml.ts';
import { Refusal } from '../../../lab/aws/run-command/refusal.ts';
import { connectEndpoints } from './connect-endpoints.ts';
import type { Groups } from './groups.ts';
import type { Instances } from './instances.ts';

type Actions = { readonly [action: string]: (params: URLSearchParams) => string | Promise<string> };

/** In the form of EC2 and in that of Auto Scaling. */
const errorXml = (error: Error): string => {
  const one = `<Error><Code>${error instanceof Refusal ? error.type : error.name}</Code><Message>${escapeText(error.message)}</Message></Error>`;
  return `<Response><Errors>${one}</Errors>${one}</Response>`;
};

/** Not listening yet. */
export const ec2Before = (moto: string, groups: Groups, instances?: Instances): Server => {
  const actions: Actions = {
    ...connectEndpoints(groups.ec2),
    ...(instances && {
      DescribeTargetHealth: (params: URLSearchParams) =>
        instances.targetHealth(params.get('TargetGroupArn') ?? ''),
    }),
    // The test replaces the hosts, one by one.
    StartInstanceRefresh: (params) => {
      groups.refreshes.push(
        Object.fromEntries([...params].filter(([key]) => key.startsWith('Preferences.'))),
      );
      return '<StartInstanceRefreshResult><InstanceRefreshId>1</InstanceRefreshId></StartInstanceRefreshResult>';
    },
  };
  const serve = async (call: IncomingMessage): Promise<readonly [status: number, body: string]> => {
    const body = await text(call);
    const params = new URLSearchParams(body);
    const action = params.get('Action') ?? '';
    const own = await actions[action]?.(params);
    if (own !== undefined) return [200, `<${action}Response>${own}</${action}Response>`];
    await groups.before(params);
    // moto cannot launch from a later version of a template that has user data. So it gets that under a name that it only stores.
    const sent = action === 'CreateLaunchTemplateVersion' ? body.replace('.UserData=', '.RamDiskId=') : body;
    const headers = { ...call.headers, 'content-length': Buffer.byteLength(sent) };
    const behind = instances !== undefined && action in xmlLists ? instances.endpoint : moto;
    const [answer] = await once(
      request(behind, { method: 'POST', headers, agent: false }).end(sent),
      'response',
    );
    const said = await text(answer);
    await groups.after(action);
    if (action.endsWith('AutoScalingGroup')) await instances?.follow();
    return [answer.statusCode, said.replaceAll('ramDiskId>', 'userData>')];
  };
  return createServer(async (call, response) => {
    const [status, body] = await serve(call).catch((error: Error) => [400, errorXml(error)] as const);
    response.writeHead(status, { 'content-type': 'text/xml' }).end(body);
  });
};
