/** Posts a notification to the URL in the secret. Errors quote neither the answer nor the URL: even its host may be the token. */
import type { Http } from '../../host/http/port.ts';
import { reveal } from '../../host/reveal.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import { type Notification, webhookKey } from '../../model/notification.ts';
import type { SecretBundle } from '../../model/secret.ts';
import type { Environment } from '../aws/endpoint.ts';
import { agentsFor } from '../aws/proxy.ts';

const checkUrl = `check the URL in the key "${webhookKey}" of the secret`;

/** The authorities that Debian's and Red Hat's systems trust. */
const hostAuthorities = ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt'];

/** The URL, or why there is none. */
export const webhookUrl = (bundle: SecretBundle | undefined): URL | ProviderError => {
  if (bundle === undefined)
    return new ProviderError('not-found', 'the secret has not been read', 'agent doctor');
  const value = bundle.credentials[webhookKey]?.password;
  const url = value && URL.parse(reveal([value]).trim());
  if (url && /^https?:$/.test(url.protocol)) return url;
  return new ProviderError(
    'not-found',
    `the secret ${bundle.name} has no http or https URL in the key "${webhookKey}"`,
    `set "${webhookKey}": "https://…" in it`,
  );
};

const refusal = (status: number): ProviderError => {
  const message = `the webhook answered HTTP ${status}`;
  if (status === 429 || status >= 500)
    return new ProviderError('throttled', message, "see the receiver's log");
  return new ProviderError(
    'invalid',
    message,
    status < 400 ? `redirects are not followed: ${checkUrl}` : checkUrl,
  );
};

export const post = async (
  { http, env }: { readonly http: Http; readonly env: Environment },
  bundle: SecretBundle | undefined,
  notification: Notification,
  ctx: CallContext,
): Promise<void> => {
  const url = webhookUrl(bundle);
  if (url instanceof ProviderError) throw url;
  const proxy = agentsFor(env)[url.protocol === 'http:' ? 'httpAgent' : 'httpsAgent'];
  const request = {
    method: 'POST',
    url: url.href,
    shownAs: 'the webhook',
    headers: {
      'content-type': 'application/json',
      'user-agent': 'hostkeel',
      'idempotency-key': `${notification.id}-${notification.status}`,
    },
    body: JSON.stringify(notification),
    ...(url.protocol === 'https:' && {
      alsoTrusts: env['SSL_CERT_FILE'] ? [env['SSL_CERT_FILE']] : hostAuthorities,
    }),
    ...(proxy && { proxy }),
  } as const;
  const { status } = await http
    .request(request, ctx)
    .catch((error: unknown) => {
      if (!(error instanceof ProviderError)) throw error;
      throw new ProviderError(
        error.fault,
        error.message,
        `${checkUrl}, and that this host may reach it and trusts its certificate`,
      );
    })
    .finally(() => proxy?.destroy());
  if (status >= 300) throw refusal(status);
};
