/** EC2 as the example needs it: moto, and the three actions for Instance Connect Endpoints, which moto lacks. */
import { createServer, request, type Server } from 'node:http';
import { text } from 'node:stream/consumers';

const id = 'eice-0123456789abcdef0';

const fieldsOf = (params: URLSearchParams): string =>
  `<instanceConnectEndpointId>${id}</instanceConnectEndpointId>` +
  `<subnetId>${params.get('SubnetId')}</subnetId>` +
  `<preserveClientIp>${params.get('PreserveClientIp')}</preserveClientIp>` +
  `<securityGroupIdSet><item>${params.get('SecurityGroupId.1')}</item></securityGroupIdSet>`;

/** Keeps one endpoint. Not listening yet. */
export const ec2Before = (moto: string): Server => {
  let fields = '';
  let state = '';
  const shown = (): string => `${fields}<state>${state}</state>`;
  const actions: { readonly [action: string]: (params: URLSearchParams) => string } = {
    CreateInstanceConnectEndpoint: (params) => {
      [fields, state] = [fieldsOf(params), 'create-complete'];
      return `<instanceConnectEndpoint>${shown()}</instanceConnectEndpoint>`;
    },
    DescribeInstanceConnectEndpoints: () =>
      `<instanceConnectEndpointSet><item>${shown()}</item></instanceConnectEndpointSet>`,
    DeleteInstanceConnectEndpoint: () => {
      state = 'delete-complete';
      return `<instanceConnectEndpoint>${shown()}</instanceConnectEndpoint>`;
    },
  };
  return createServer(async (call, response) => {
    const body = await text(call);
    const params = new URLSearchParams(body);
    const action = params.get('Action') ?? '';
    const own = actions[action]?.(params);
    if (own !== undefined) return void response.end(`<${action}Response>${own}</${action}Response>`);
    request(moto, { method: 'POST', headers: call.headers, agent: false }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    })
      .on('error', () => response.destroy())
      .end(body);
  });
};
