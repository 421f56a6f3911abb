/** Lists of groups and instances: gathered from moto and the synthetic groups, corrected, paged, shaped. */
import type { Door } from './context.ts';
import { overlay } from './lifecycle.ts';
import { cutPage, joinPage, type ListSpec, nextToken, pageStart, unpaged, xmlLists } from './lists.ts';
import { type Answer, type AwsRequest, bed, param, withParams } from './request.ts';
import { shapeXml } from './shape.ts';
import { emptyAnswer, splitSynthetic } from './synthetic.ts';
import { at, type Element, parseXml, printXml } from './xml.ts';

type Ask = (door: Door, request: AwsRequest) => Promise<Answer>;

/** All of moto's pages as one; an Answer is its error. */
async function gather(door: Door, request: AwsRequest, spec: ListSpec, ask: Ask): Promise<Element | Answer> {
  let whole: Element | undefined;
  let question = unpaged(request, spec);
  for (;;) {
    const answer = await ask(door, question);
    if (answer.status !== 200) return answer;
    const page = parseXml(String(answer.body));
    if (whole === undefined) whole = page;
    else joinPage(spec, whole, page);
    const token = nextToken(page, spec);
    if (token === '') return whole;
    question = withParams(question, { NextToken: token });
  }
}

export async function listAnswer(door: Door, request: AwsRequest, ask: Ask): Promise<Answer> {
  const { action } = request;
  const spec = xmlLists[action];
  if (spec === undefined) throw new Error(`${action} is no list`);
  const { items, rest } = splitSynthetic(request, door.state);
  const root = rest === undefined ? emptyAnswer(action) : await gather(door, rest, spec, ask);
  if ('status' in root) return root;
  at(root, spec.path)?.children.push(...items);
  overlay(action, root, door.state);
  const asked = Number(param(request, spec.size.param) ?? spec.size.fallback);
  const size = Math.min(asked, door.state.pageSizes.get(action) ?? asked);
  const seeding = request.host === bed;
  cutPage(action, root, pageStart(request) ?? 0, seeding ? Number.POSITIVE_INFINITY : size);
  if (!seeding) door.faults.shape(request, (effect) => shapeXml(request, root, effect));
  return {
    status: 200,
    headers: { 'content-type': 'text/xml;charset=UTF-8' },
    body: `<?xml version="1.0" encoding="UTF-8"?>\n${printXml(root)}`,
  };
}
