import { CloudUploadOutlined } from '@ant-design/icons';
import { type ReactNode, useState } from 'react';

interface Props {
  title: string;
  hint: string;
  accept?: string;
  multiple?: boolean;
  onFiles: (files: File[]) => void;
}

/** Takes files by dropping, clicking or keyboard. `accept` only filters the file chooser; check what arrives. */
export function FileDrop({ title, hint, accept, multiple, onFiles }: Props): ReactNode {
  const [isOver, setOver] = useState(false);
  return (
    <label
      className={isOver ? 'file-drop over' : 'file-drop'}
      onDragOver={(event) => {
        event.preventDefault();
        setOver(true);
      }}
      onDragLeave={() => setOver(false)}
      onDrop={(event) => {
        event.preventDefault();
        event.stopPropagation();
        setOver(false);
        onFiles([...event.dataTransfer.files]);
      }}
    >
      <input
        type="file"
        className="visually-hidden"
        accept={accept}
        multiple={multiple}
        onChange={({ target }) => {
          onFiles([...(target.files ?? [])]);
          target.value = '';
        }}
      />
      <CloudUploadOutlined aria-hidden />
      <span>
        <strong>{title}</strong>
        <span className="muted">{hint}</span>
      </span>
    </label>
  );
}
