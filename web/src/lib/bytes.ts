/** A file's length, such as "2.4 MB". */
export function fileSize(bytes: number | bigint): string {
  const kb = Number(bytes) / 1024;
  return kb < 1024 ? `${Math.max(1, Math.round(kb))} KB` : `${(kb / 1024).toFixed(1)} MB`;
}
