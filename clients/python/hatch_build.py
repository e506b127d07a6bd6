"""Generates the package millpool.v1 from the public schema. Building a wheel runs it, and so do the lints."""

import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from google.protobuf.descriptor_pb2 import FileDescriptorProto, FileDescriptorSet, ServiceDescriptorProto
from hatchling.builders.hooks.plugin.interface import BuildHookInterface

HERE = Path(__file__).resolve().parent
PACKAGE = HERE / "src/millpool/v1"
# A source distribution has its own copy.
SCHEMA = HERE / "proto" if (HERE / "proto").is_dir() else HERE / "../../proto/proto"

METHODS_HEADER = """\
from millpool import v1
from millpool._transport import Transport


class Methods(Transport):
"""
METHOD = """
    def {name}(self, request: v1.{request}, *, in_doubt: bool = False) -> v1.{response}:
        {comment!r}
        return self._call({path!r}, request, v1.{request}, v1.{response}, in_doubt)
"""


def compile_schema() -> FileDescriptorSet:
    names = [f"millpool/v1/{path.name}" for path in sorted(SCHEMA.glob("millpool/v1/*.proto")) if path.stem != "peers"]
    outputs = [f"--{kind}_out={HERE / 'src'}" for kind in ("python", "mypy", "grpc_python")]

    with tempfile.TemporaryDirectory() as folder:
        descriptors = Path(folder, "descriptors")
        outputs += ["--mypy_opt=quiet", "--include_source_info", f"--descriptor_set_out={descriptors}"]
        subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", *outputs, *names], cwd=SCHEMA, check=True)
        return FileDescriptorSet.FromString(descriptors.read_bytes())


def exports(file: FileDescriptorProto) -> Iterator[str]:
    """An import for each message, enum and enum value."""
    names = [message.name for message in file.message_type]
    for enum in file.enum_type:
        names += [enum.name, *(value.name for value in enum.value)]

    for name in names:
        yield f"from .{Path(file.name).stem}_pb2 import {name} as {name}\n"


def methods(file: FileDescriptorProto) -> Iterator[str]:
    """A typed method for each unary RPC."""
    comments = {tuple(location.path): location.leading_comments for location in file.source_code_info.location}

    for service_index, service in enumerate(file.service):
        for index, method in enumerate(service.method):
            if method.client_streaming or method.server_streaming:
                continue

            location = (file.SERVICE_FIELD_NUMBER, service_index, ServiceDescriptorProto.METHOD_FIELD_NUMBER, index)
            yield METHOD.format(
                name=re.sub("(?<=.)(?=[A-Z])", "_", method.name).lower(),
                request=method.input_type.removeprefix(".millpool.v1."),
                response=method.output_type.removeprefix(".millpool.v1."),
                comment=" ".join(comments[location].split()),
                path=f"/{file.package}.{service.name}/{method.name}",
            )


def generate() -> None:
    shutil.rmtree(PACKAGE, ignore_errors=True)
    files = compile_schema().file

    (PACKAGE / "__init__.py").write_text("".join(line for file in files for line in exports(file)), "utf-8")
    (PACKAGE / "_methods.py").write_text(METHODS_HEADER + "".join(text for file in files for text in methods(file)), "utf-8")


class GenerateHook(BuildHookInterface[Any]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        generate()


if __name__ == "__main__":
    generate()
