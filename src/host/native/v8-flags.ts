/** v8::V8::SetFlagsFromString(). node:v8 has it too, but brings a megabyte of profilers along. */

const name = '_ZN2v82V818SetFlagsFromStringEPKc';

const load = (): ((flags: string) => unknown) => {
  try {
    const { dlopen } = process.getBuiltinModule('node:ffi');
    return dlopen(null, { [name]: { arguments: ['string'], return: 'void' } } as const).functions[name];
  } catch {
    return process.getBuiltinModule('node:v8').setFlagsFromString;
  }
};

let set: ReturnType<typeof load> | undefined;

export const setV8Flags = (flags: string): void => {
  set ??= load();
  set(flags);
};
