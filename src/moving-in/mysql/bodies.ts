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

const unlistedDefault = /^( {2}`.*` (?:enum|set)\(.*\?.*) DEFAULT 0x[\dA-F]+/gm;

/**
 * MySQL prints "?" for an emoji among the members of an ENUM or SET, but the real bytes as its default, and then refuses that
 * default. Without it the table loads, and is made again exactly afterwards.
 */
export async function* withoutUnlistedDefaults(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let held = '';
  for await (const piece of pieces) {
    const text = held + piece.toString('latin1');
    const end = text.lastIndexOf('\n') + 1;
    held = text.slice(end);
    yield Buffer.from(text.slice(0, end).replaceAll(unlistedDefault, '$1'), 'latin1');
  }
  yield Buffer.from(held, 'latin1');
}
