import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { withoutStraySemicolons } from '../../../src/moving-in/mysql/bodies.ts';

const dumpWith = (end: string): string => `
CREATE DATABASE shop;
INSERT INTO t VALUES ('é; */;;\\nDELIMITER ;');
/*!50003 CREATE*/ /*!50003 TRIGGER one BEFORE INSERT ON t FOR EACH ROW SET @a = 1${end} */;;
DELIMITER ;
/*!50106 CREATE*/ /*!50106 EVENT two ON SCHEDULE EVERY 5 SECOND DO DELETE FROM t${end} */ ;;
/*!50003 SET time_zone = @saved_time_zone */ ;;
`;

it.each([1, 7, 1_000])(
  'drops the semicolon that ends a trigger or an event, in pieces of %i bytes',
  async (size) => {
    const bytes = Buffer.from(dumpWith(';'));
    const pieces = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
      bytes.subarray(i * size, (i + 1) * size),
    );
    expect(await text(withoutStraySemicolons(Readable.from(pieces)))).toBe(dumpWith(' '));
  },
);
