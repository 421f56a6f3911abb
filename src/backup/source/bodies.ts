/**
 * Repairs a dump on its way. A trigger or event that was created among other statements keeps its semicolon. mysqldump prints that
 * inside a version comment, which the server then refuses.
 */

/** Of an event and of a trigger. No row can have these, because a dump escapes the line breaks in values. */
const endings = ['; */ ;;\n/*!50003 SET', '; */;;\nDELIMITER ;'];
const longest = Math.max(...endings.map(({ length }) => length));

export async function* withoutStraySemicolons(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let held = Buffer.alloc(0);
  for await (const piece of pieces) {
    const bytes = Buffer.concat([held, piece]);
    for (const ending of endings)
      for (let at = bytes.indexOf(ending); at >= 0; at = bytes.indexOf(ending, at)) bytes.write(' ', at);
    held = bytes.subarray(-longest);
    yield bytes.subarray(0, -longest);
  }
  yield held;
}
