/**
 * Marks vote requests of a campaign that the leader asked for. Voters then ignore the leader's
 * lease. The bytes are the same as in etcd: the ASCII of "CampaignTransfer".
 */
export const TRANSFER_CONTEXT: Uint8Array = Uint8Array.from(
  [..."CampaignTransfer"].map((character) => character.codePointAt(0)!),
);

export function sameBytes(one: Uint8Array | undefined, other: Uint8Array): boolean {
  return (
    one !== undefined && one.length === other.length && one.every((byte, at) => byte === other[at])
  );
}
