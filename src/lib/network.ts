/** IPv4 networks. */

export const numberOf = (address: string): number =>
  address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);

/** `network`: such as 10.0.0.0/16. */
export const covers = (network: string, address: string): boolean => {
  const [first = '', bits] = network.split('/');
  const size = 2 ** (32 - Number(bits));
  return Math.floor(numberOf(first) / size) === Math.floor(numberOf(address) / size);
};
