"""A string-valued enum that behaves the same on every supported Python version."""

from __future__ import annotations

from enum import Enum
from typing import Any, TypeVar

E = TypeVar("E", bound="StringEnum")


class StringEnum(str, Enum):
    """An enum whose members print, format and serialize as their values.

    enum.StrEnum needs Python 3.11, and a plain (str, Enum) class formats differently
    before and after that version.
    """

    def __str__(self) -> str:
        return str.__str__(self)

    def __format__(self, spec: str) -> str:
        return str.__format__(str(self), spec)

    def __reduce_ex__(self, protocol: object) -> tuple[Any, ...]:
        return type(self).lenient, (self.value,)

    @classmethod
    def lenient(cls: type[E], value: str) -> E:
        """Returns the member with this value. An unknown value, such as one stored by
        another release, is preserved in an instance that equals no member."""
        known = cls._value2member_map_.get(value)
        if isinstance(known, cls):
            return known
        if not isinstance(value, str):
            raise TypeError(f"{cls.__name__} must be a string, not {value!r}")
        unknown = str.__new__(cls, value)
        unknown._name_, unknown._value_ = "UNKNOWN", value
        return unknown
