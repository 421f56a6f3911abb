/** Preloaded into the built program: writes down the code of each chunk that is loaded. */
import { appendFileSync } from 'node:fs';
import vm from 'node:vm';

const list = process.env['LOADED'];
if (list === undefined) throw new Error('LOADED names no file');
vm.Script = new Proxy(vm.Script, {
  construct: (Script, [code, options]: [string, vm.ScriptOptions]) => {
    const script = new Script(code, options);
    appendFileSync(list, script.cachedDataRejected === false ? code : `${code}// parsed anew\n`);
    return script;
  },
});
